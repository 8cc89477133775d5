//! Compiles and evaluates expressions in CEL, within limits of time and memory.
//!
//! The crate `cel` limits iterations, but not memory: 40 steps that each double a text would fill
//! any machine. So operands pass through functions that count their size, see [`Counter`].

use std::collections::{BTreeMap, HashMap};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, operators};
use cel::common::types::{
    CelBool, CelBytes, CelDouble, CelInt, CelList, CelMap, CelMapKey, CelNull, CelOptional,
    CelString, DYN_TYPE, INT_TYPE, STRING_TYPE,
};
use cel::common::value::{CowVal, Val};
use cel::context::VariableResolver;
use cel::extensions::Lists;
use cel::{Context, DeclarationError, Env, ExecutionError, Interrupt, RuntimeOptions};
use regex::{Regex, RegexBuilder};
use serde_json::Value;
use verbund_model::instant::rfc3339;
use verbund_model::resource::Millis;

use crate::report::Problem;
use crate::rule::Fault;

/// Iterations of one evaluation: two nested macros over 1,000 objects each.
const MAX_ITERATIONS: u64 = 2_000_000;
/// Bytes that one evaluation may copy into new values.
const MAX_COPIED: usize = 64 << 20;
/// Estimated bytes of a value, without its text.
const VALUE_BYTES: usize = 64;
const SMALL: usize = 64 * 1024;
/// Levels for the parser, and for the interpreter. Both work by recursion.
const MAX_NESTING: u16 = 48;
const MAX_DEPTH: usize = 64;
const MAX_RANGE: usize = 1_000;
const MAX_PATTERNS: usize = 64;
/// Bytes of a compiled pattern, and of a text. A match cannot be interrupted.
const MAX_PATTERN_BYTES: usize = 256 * 1024;
const DAY: i64 = 24 * 60 * 60 * 1000;

/// The variables, and the names of types and of the functions' namespaces.
const NAMES: [&str; 16] = [
    "object",
    "containers",
    "cluster",
    "related",
    "lists",
    "optional",
    "bool",
    "bytes",
    "double",
    "int",
    "list",
    "map",
    "string",
    "uint",
    "null_type",
    "type",
];
/// Functions that the interpreter knows without a declaration.
const BUILT_IN: [&str; 6] = ["or", "orValue", "of", "ofNonZeroValue", "none", "range"];

pub(crate) type CelValue<'a> = Box<dyn Val + 'a>;

/// The variables of an expression.
pub(crate) struct Variables<'a>(pub(crate) [(&'static str, &'a (dyn Val + 'a)); 4]);

impl VariableResolver for Variables<'_> {
    fn resolve<'b>(&'b self, variable: &str) -> Option<CowVal<'b, 'b>> {
        self.0.iter().find(|(name, _)| *name == variable).map(|(_, value)| CowVal::Borrowed(*value))
    }
}

pub(crate) struct Expression {
    tree: IdedExpr,
    source: String,
}

pub(crate) struct Evaluator {
    env: Arc<Env>,
    /// Bytes that the present evaluation has copied.
    copied: Arc<AtomicUsize>,
}

impl Evaluator {
    /// `daysAgo` counts from `now`.
    pub(crate) fn new(now: Millis) -> Self {
        let (mut env, copied) = (Env::stdlib().with_optional_support(true), Arc::default());
        env.set_options(RuntimeOptions::default().with_max_iterations(MAX_ITERATIONS));
        declare(&mut env, now, Arc::clone(&copied)).expect("each function is declared once");
        Self { env: Arc::new(env), copied }
    }

    pub(crate) fn compile(&self, source: &str) -> Result<Expression, Fault> {
        let parser = self.env.parser().max_recursion_depth(MAX_NESTING);
        let parsed = catch_unwind(AssertUnwindSafe(|| parser.parse(source)));
        let mut expression =
            parsed.map_err(|_| Fault::Syntax(1, String::new()))?.map_err(|all| {
                let first = all.errors.first();
                let (line, column) = first.map_or((1, 1), |error| error.pos);
                let lines = source.split('\n').take(line.unsigned_abs().saturating_sub(1));
                let before: usize = lines.map(|line| line.chars().count() + 1).sum();
                let why = first.map_or("", |error| error.msg.as_str());
                if why.starts_with("Recursion limit") {
                    return Fault::Depth;
                }
                Fault::Syntax(before + column.unsigned_abs().max(1), cut(why))
            })?;
        add_counters(&mut expression, 0)?;

        let used = expression.references();
        let is_function = |name: &&str| {
            !name.starts_with(|c: char| c.is_ascii_alphabetic())
                || BUILT_IN.contains(name)
                || self.env.function(name).is_some()
        };
        let variables = used.variables().into_iter().filter(|name| !NAMES.contains(name));
        let functions = used.functions().into_iter().filter(|name| !is_function(name));
        match variables.chain(functions).min() {
            Some(name) => Err(Fault::Unknown(name.to_owned())),
            None => Ok(Expression { tree: expression.clone(), source: source.to_owned() }),
        }
    }

    pub(crate) fn is_true(
        &self,
        expression: &Expression,
        variables: &Variables<'_>,
        is_late: &dyn Interrupt,
    ) -> Result<bool, Problem> {
        let mut context = Context::with_env(Arc::clone(&self.env));
        context.set_variable_resolver(variables);
        context.set_interrupt(is_late);

        self.copied.store(0, Ordering::Relaxed);
        let result = catch_unwind(AssertUnwindSafe(|| context.resolve(&expression.tree)));
        if self.copied.load(Ordering::Relaxed) > MAX_COPIED {
            return Err(Problem::Limit);
        }

        match result.map_err(|_| Problem::Failed("the interpreter failed".to_owned()))? {
            Ok(cel::Value::Bool(is_true)) => Ok(is_true),
            Ok(_) => Err(Problem::Failed("the result is neither true nor false".to_owned())),
            Err(error) => Err(problem(&error, &expression.source)),
        }
    }
}

/// Most errors of the interpreter print their operands, which are customers' data.
fn problem(error: &ExecutionError, source: &str) -> Problem {
    use ExecutionError as E;
    Problem::Failed(match error {
        E::Interrupted | E::IterationBudgetExceeded { .. } => return Problem::Limit,
        E::NoSuchKey(key) if !source.contains(key.as_str()) => "No such key".to_owned(),
        E::NoSuchKey(_)
        | E::NoSuchOverload(_)
        | E::UnexpectedType { .. }
        | E::UndeclaredReference(_)
        | E::FunctionError { .. } => cut(&error.to_string()),
        E::IndexOutOfBounds(_) => "index out of bounds".to_owned(),
        _ => "an operation does not accept its operands".to_owned(),
    })
}

fn cut(text: &str) -> String {
    text.chars().take(160).collect()
}

fn declare(env: &mut Env, now: Millis, copied: Arc<AtomicUsize>) -> Result<(), DeclarationError> {
    env.add_library(Lists::default().with_max_range_size(MAX_RANGE))?;

    for counter in [Counter::Copied, Counter::Held, Counter::Compared] {
        let (name, copied) = (counter.name(), Arc::clone(&copied));
        env.add_overload_with(name, name, vec![DYN_TYPE], move |mut values| {
            let value = values.pop().ok_or(ExecutionError::MissingArgumentOrTarget)?;
            let bytes = counter.bytes(&value);
            match copied.fetch_add(bytes, Ordering::Relaxed) + bytes {
                ..=MAX_COPIED => Ok(value),
                _ => Err(ExecutionError::Interrupted),
            }
        })?;
    }

    env.add_overload_with("daysAgo", "daysAgo(int)", vec![INT_TYPE], move |values| {
        let days = values.first().and_then(|days| days.downcast_ref::<CelInt>());
        let span = days.and_then(|days| days.inner().checked_mul(-DAY));
        let time = span.and_then(|span| now.checked_add_signed(span));
        let time = time.ok_or_else(|| ExecutionError::function_error("daysAgo", "out of range"))?;
        Ok(CowVal::owned(CelString::from(rfc3339(time))))
    })?;

    env.add_overload("matches", "matches", vec![STRING_TYPE, STRING_TYPE], matches)?;
    env.add_member_overload("matches", "string.matches", STRING_TYPE, vec![STRING_TYPE], matches)
}

fn matches<'b, 'v>(values: Vec<CowVal<'b, 'v>>) -> Result<CowVal<'b, 'v>, ExecutionError> {
    let text = |at: usize| Some(values.get(at)?.downcast_ref::<CelString<'_>>()?.inner());
    let wrong = || ExecutionError::function_error("matches", "the pattern is invalid or too large");
    let (text, pattern) = text(0).zip(text(1).and_then(compiled)).ok_or_else(wrong)?;
    if text.len() > MAX_PATTERN_BYTES {
        return Err(ExecutionError::Interrupted);
    }
    Ok(CowVal::owned(CelBool::from(pattern.is_match(text))))
}

/// Compiling a pattern takes longer than all rules for a pod, so the last ones are kept.
fn compiled(pattern: &str) -> Option<Arc<Regex>> {
    static KEPT: Mutex<BTreeMap<String, Arc<Regex>>> = Mutex::new(BTreeMap::new());
    let mut kept = KEPT.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = kept.get(pattern) {
        return Some(Arc::clone(known));
    }
    if pattern.len() > MAX_PATTERN_BYTES {
        return None;
    }

    let new = Arc::new(RegexBuilder::new(pattern).size_limit(MAX_PATTERN_BYTES).build().ok()?);
    if kept.len() >= MAX_PATTERNS {
        kept.clear();
    }
    kept.insert(pattern.to_owned(), Arc::clone(&new));
    Some(new)
}

/// A function that returns its argument, and counts it against [`MAX_COPIED`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counter {
    /// For the parts of a new value. Only `+` and literals make a value larger than its parts.
    Copied,
    /// For a computed operand, which stays in memory while the next one is computed.
    Held,
    /// For the list of `distinct`, which compares all pairs and cannot be interrupted.
    Compared,
}

impl Counter {
    /// Users cannot write these names.
    const fn name(self) -> &'static str {
        match self {
            Self::Copied => "@copied",
            Self::Held => "@held",
            Self::Compared => "@compared",
        }
    }

    fn bytes(self, value: &CowVal<'_, '_>) -> usize {
        let bytes = || size(value.as_ref());
        match self {
            Self::Copied => bytes(),
            // Small ones do not add up, because each is dropped after its operation.
            Self::Held if value.is_owned() => {
                Some(bytes()).filter(|bytes| *bytes > SMALL).unwrap_or(0)
            }
            Self::Held => 0,
            Self::Compared => {
                let items =
                    value.downcast_ref::<CelList<'_>>().map_or(0, |list| list.inner().len());
                bytes() * (1 + items / 100)
            }
        }
    }

    /// Returns the counter for the operands of a function. Logical operators keep none.
    fn of_function(name: &str) -> Option<Self> {
        use operators::{
            ADD, CONDITIONAL, LOGICAL_AND, LOGICAL_NOT, LOGICAL_OR, NOT_STRICTLY_FALSE,
        };
        match name {
            ADD => Some(Self::Copied),
            "distinct" => Some(Self::Compared),
            CONDITIONAL | LOGICAL_AND | LOGICAL_NOT | LOGICAL_OR | NOT_STRICTLY_FALSE => None,
            _ => Some(Self::Held),
        }
    }

    fn wrap(self, operand: &mut IdedExpr) {
        let is_needed = match (&operand.expr, self) {
            // Macros append to their result in place, if they find these two unchanged.
            (Expr::Ident(name), _) if name.starts_with('@') => false,
            (Expr::List(_), Self::Copied | Self::Held) => false,
            (other, Self::Held) => !is_path(other),
            _ => true,
        };
        if is_needed {
            let (func_name, args) = (self.name().to_owned(), vec![std::mem::take(operand)]);
            operand.expr = Expr::Call(CallExpr { func_name, target: None, args });
        }
    }
}

/// Returns true for a literal, a variable, or its fields. Reading them copies nothing.
fn is_path(expression: &Expr) -> bool {
    match expression {
        Expr::Select(select) => is_path(&select.operand.expr),
        other => matches!(other, Expr::Ident(_) | Expr::Literal(_)),
    }
}

fn add_counters(node: &mut IdedExpr, depth: usize) -> Result<(), Fault> {
    if depth > MAX_DEPTH {
        return Err(Fault::Depth);
    }

    let (operands, counter): (Vec<&mut IdedExpr>, _) = match &mut node.expr {
        Expr::Call(CallExpr { func_name, target, args }) => (
            target.as_deref_mut().into_iter().chain(args).collect(),
            Counter::of_function(func_name),
        ),
        Expr::List(list) => (list.elements.iter_mut().collect(), Some(Counter::Copied)),
        Expr::Map(map) => {
            let entries = map.entries.iter_mut().filter_map(|entry| match &mut entry.expr {
                EntryExpr::MapEntry(entry) => Some([&mut entry.key, &mut entry.value]),
                EntryExpr::StructField(_) => None,
            });
            (entries.flatten().collect(), Some(Counter::Copied))
        }
        Expr::Comprehension(all) => {
            for step in [&mut all.loop_cond, &mut all.loop_step, &mut all.result] {
                add_counters(step, depth + 1)?;
            }
            (vec![&mut all.iter_range, &mut all.accu_init], Some(Counter::Held))
        }
        Expr::Select(select) => (vec![&mut select.operand], None),
        Expr::Struct(object) => return Err(Fault::Unknown(object.type_name.clone())),
        Expr::Ident(_) | Expr::Literal(_) | Expr::Unspecified => return Ok(()),
    };

    for operand in operands {
        add_counters(operand, depth + 1)?;
        counter.inspect(|counter| counter.wrap(operand));
    }
    Ok(())
}

/// Estimates the bytes of a value.
fn size(value: &dyn Val) -> usize {
    let inner = if let Some(text) = value.downcast_ref::<CelString<'_>>() {
        text.inner().len()
    } else if let Some(bytes) = value.downcast_ref::<CelBytes<'_>>() {
        bytes.inner().len()
    } else if let Some(list) = value.downcast_ref::<CelList<'_>>() {
        list.inner().iter().map(|item| size(item.as_ref())).sum()
    } else if let Some(map) = value.downcast_ref::<CelMap<'_>>() {
        map.inner().iter().map(|(key, item)| size(key.inner()) + size(item.as_ref())).sum()
    } else {
        value.downcast_ref::<CelOptional<'_>>().and_then(CelOptional::inner).map_or(0, size)
    };
    VALUE_BYTES + inner
}

/// Converts JSON. `cel::to_value` would make integers unsigned, and `replicas - 1` would fail.
pub(crate) fn to_cel<'a>(value: &'a Value) -> CelValue<'a> {
    match value {
        Value::Null => Box::new(CelNull),
        Value::Bool(flag) => Box::new(CelBool::from(*flag)),
        Value::Number(number) => match number.as_i64() {
            Some(whole) => Box::new(CelInt::from(whole)),
            None => Box::new(CelDouble::from(number.as_f64().unwrap_or(f64::NAN))),
        },
        Value::String(text) => Box::new(CelString::from(text.as_str())),
        Value::Array(items) => list(items.iter().map(to_cel)),
        Value::Object(fields) => map(fields.iter().map(|(key, item)| (key.as_str(), to_cel(item)))),
    }
}

pub(crate) fn list<'a>(items: impl Iterator<Item = CelValue<'a>>) -> CelValue<'a> {
    Box::new(CelList::from(items.collect::<Vec<_>>()))
}

pub(crate) fn map<'a>(fields: impl Iterator<Item = (&'a str, CelValue<'a>)>) -> CelValue<'a> {
    let fields = fields.map(|(key, item)| (CelMapKey::from(key), item));
    Box::new(CelMap::from(fields.collect::<HashMap<_, _>>()))
}
