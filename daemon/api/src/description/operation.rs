//! Describes one operation: its callers, parameters, body, answers and problems.

use schemars::JsonSchema;
use serde_json::{Map, Value, json};

use super::{Description, schema};
use crate::problem::{PROBLEM_TYPE, ProblemKind};

/// Headers of every answer that is read from the state.
pub const MARKS: [&str; 5] = [
    "Verbund-Index",
    "Verbund-Directory",
    "Verbund-Consistency",
    "Verbund-Age-Ms",
    "Verbund-Share",
];

/// A builder for one operation. [`Operation::end`] adds it to the description.
#[must_use]
pub struct Operation<'a> {
    to: &'a mut Description,
    at: (String, String),
    whole: Map<String, Value>,
    parameters: Vec<Value>,
    answers: Map<String, Value>,
    problems: Vec<ProblemKind>,
}

impl<'a> Operation<'a> {
    pub fn new(
        to: &'a mut Description,
        (method, path): (&str, &str),
        id: &str,
        tag: &str,
        summary: &str,
    ) -> Operation<'a> {
        let whole = json!({"operationId": id, "tags": [tag], "summary": summary, "security": []});
        let Value::Object(whole) = whole else { unreachable!("json! returns an object") };
        Operation {
            to,
            at: (method.to_owned(), path.to_owned()),
            whole,
            parameters: Vec::new(),
            answers: Map::new(),
            // The outermost layer may return these for any request.
            problems: vec![ProblemKind::CrossOrigin, ProblemKind::Busy],
        }
    }

    fn with(mut self, key: &str, value: Value) -> Self {
        self.whole.insert(key.to_owned(), value);
        self
    }

    /// Adds a longer description below the summary.
    pub fn more(self, description: &str) -> Self {
        self.with("description", json!(description))
    }

    /// Requires a user certificate.
    pub fn for_users(self) -> Self {
        let guarded = self.with("security", json!([{"userCertificate": []}]));
        guarded.problems(&[ProblemKind::Unauthenticated, ProblemKind::NotAuthorised])
    }

    /// Accepts a user certificate without requiring one. Users get a more detailed answer.
    pub fn more_for_users(self) -> Self {
        self.with("security", json!([{}, {"userCertificate": []}]))
            .problems(&[ProblemKind::Unauthenticated])
    }

    /// Adds the problems that occur when the state is read.
    pub fn reads(self) -> Self {
        let problems = [
            ProblemKind::NoQuorum,
            ProblemKind::Starting,
            ProblemKind::Stopping,
            ProblemKind::Timeout,
        ];
        self.problems(&problems)
    }

    pub fn problems(mut self, problems: &[ProblemKind]) -> Self {
        self.problems.extend(problems);
        self
    }

    /// Adds a path parameter.
    pub fn path<T: JsonSchema>(mut self, name: &str, description: &str) -> Self {
        let schema = Value::from(self.to.asked.subschema_for::<T>());
        let parameter = json!({"name": name, "in": "path", "required": true, "description": description, "schema": schema});
        self.parameters.push(parameter);
        self
    }

    /// Adds the fields of `T` as query parameters.
    pub fn query<T: JsonSchema>(mut self) -> Self {
        let mut whole = Value::from(T::json_schema(&mut self.to.asked));
        let required = whole["required"].take();
        let Value::Object(fields) = whole["properties"].take() else { return self };
        for (name, mut schema) in fields {
            let required = required.as_array().is_some_and(|names| names.contains(&json!(name)));
            super::plain::parameter(&mut schema);
            let description =
                schema.as_object_mut().and_then(|schema| schema.remove("description"));
            self.parameters.push(json!({
                "name": name, "in": "query", "required": required, "description": description, "schema": schema,
            }));
        }
        self.problems(&[ProblemKind::BadQuery])
    }

    /// Removes a parameter that [`Operation::query`] added.
    pub fn without(mut self, name: &str) -> Self {
        self.parameters.retain(|parameter| parameter["name"] != name);
        self
    }

    /// Adds parameters that several operations share.
    pub fn common(mut self, names: &[&str]) -> Self {
        self.parameters.extend(
            names.iter().map(|name| json!({"$ref": format!("#/components/parameters/{name}")})),
        );
        self
    }

    /// Adds a JSON body.
    pub fn body<T: JsonSchema>(self) -> Self {
        let schema = Value::from(self.to.asked.subschema_for::<T>());
        let problems = [ProblemKind::BodyTimeout, ProblemKind::Malformed, ProblemKind::TooLarge];
        self.problems(&problems).body_as("application/json", schema)
    }

    /// Adds a body of another media type. Several calls give the client a choice.
    pub fn body_as(mut self, media_type: &str, schema: Value) -> Self {
        let body = self
            .whole
            .entry("requestBody")
            .or_insert_with(|| json!({"required": true, "content": {}}));
        body["content"][media_type] = json!({"schema": schema});
        self.problems(&[ProblemKind::UnsupportedMediaType])
    }

    /// Adds an answer in JSON.
    pub fn answers<T: JsonSchema>(self, status: u16, description: &str, headers: &[&str]) -> Self {
        let schema = self.to.answer::<T>();
        self.answers_as((status, description), "application/json", schema, headers)
    }

    /// Adds an answer of another media type. Several calls for one status give the client a choice.
    pub fn answers_as(
        mut self,
        (status, description): (u16, &str),
        media_type: &str,
        schema: Value,
        headers: &[&str],
    ) -> Self {
        let answer = self
            .answers
            .entry(status.to_string())
            .or_insert_with(|| response(description, headers));
        answer["content"][media_type] = json!({"schema": schema});
        self
    }

    /// Adds the answer 304 for callers that already have the current version.
    pub fn unless_known(mut self, headers: &[&str]) -> Self {
        self.answers.insert(
            "304".to_owned(),
            response("The caller already has the current version.", headers),
        );
        self.common(&["IfNoneMatch"])
    }

    /// Adds the operation to the description.
    pub fn end(mut self) {
        self = self.common(&["AcceptLanguage"]);
        self.problems.sort_by_key(|problem| (problem.status().as_u16(), problem.name()));
        self.problems.dedup();
        for same in self.problems.chunk_by(|a, b| a.status() == b.status()) {
            let names: Vec<&str> = same.iter().map(|problem| problem.name()).collect();
            let key = names.join(".");
            let reference = json!({"$ref": format!("#/components/responses/{key}")});
            self.answers.insert(same[0].status().as_str().to_owned(), reference);
            let mut answer = response(&format!("Problem: {}.", names.join(", ")), &[]);
            answer["content"][PROBLEM_TYPE] = json!({"schema": schema("Problem")});
            self.to.responses.insert(key, answer);
        }
        self.whole.insert("parameters".to_owned(), json!(self.parameters));
        self.whole.insert("responses".to_owned(), json!(self.answers));
        let (method, path) = self.at;
        let item = self.to.paths.entry(path).or_insert_with(|| json!({}));
        item[method] = Value::Object(self.whole);
    }
}

/// Returns an answer without a body. It also has the headers that every answer has.
fn response(description: &str, headers: &[&str]) -> Value {
    let named = headers.iter().chain(&["Verbund-Format", "Verbund-Request"]);
    let headers: Map<String, Value> = named
        .map(|name| ((*name).to_owned(), json!({"$ref": format!("#/components/headers/{name}")})))
        .collect();
    json!({"description": description, "headers": headers})
}
