//! Reads logins for registries from Secrets of the types `kubernetes.io/dockerconfigjson` and
//! `kubernetes.io/dockercfg`.

use data_encoding::BASE64;
use serde_json::Value;

#[derive(Clone, PartialEq, Eq)]
pub struct Login {
    /// Host with port, and the beginning of a path. `*` matches any characters within one label of
    /// the host's name.
    place: String,
    /// `user:password` in base64, as required by the Basic scheme of HTTP.
    pub basic: String,
    /// True if there is an `identitytoken` instead of a password. Kubelets do not use it.
    pub needs_token: bool,
}

/// Returns the logins in a Secret.
pub fn of_secret(secret: &Value) -> Vec<Login> {
    let text = |key: &str| {
        let bytes = BASE64.decode(secret["data"][key].as_str()?.as_bytes()).ok()?;
        serde_json::from_slice::<Value>(&bytes).ok()
    };
    let places = text(".dockerconfigjson")
        .map(|mut file| file["auths"].take())
        .or_else(|| text(".dockercfg"));
    places.as_ref().map(of_places).unwrap_or_default()
}

/// Returns the logins in the field `auths` of a Docker configuration.
pub fn of_places(places: &Value) -> Vec<Login> {
    let places = places.as_object().into_iter().flatten();
    places.filter_map(|(place, login)| read(place, login)).collect()
}

fn read(place: &str, login: &Value) -> Option<Login> {
    let text = |field: &str| login[field].as_str().filter(|text| !text.is_empty());
    let basic = match (text("auth"), text("username"), text("password")) {
        (Some(auth), _, _) => auth.trim().to_owned(),
        (None, Some(user), Some(password)) => {
            BASE64.encode(format!("{user}:{password}").as_bytes())
        }
        _ => return None,
    };
    let has_password = BASE64.decode(basic.as_bytes()).is_ok_and(|login| !login.ends_with(b":"));
    let needs_token = text("identitytoken").is_some() && !has_password;
    let place =
        place.trim_start_matches("https://").trim_start_matches("http://").trim_end_matches('/');
    let place = place.strip_suffix("/v1").or_else(|| place.strip_suffix("/v2")).unwrap_or(place);
    let place = if place.starts_with("index.docker.io") { &place["index.".len()..] } else { place };
    Some(Login { place: place.to_owned(), basic, needs_token })
}

/// Returns the logins that match an image (`host[:port]/repository`), the most specific first.
pub fn matching(logins: &[Login], image: &str) -> Vec<Login> {
    let mut all: Vec<Login> =
        logins.iter().filter(|login| is_for(&login.place, image)).cloned().collect();
    all.sort_by_key(|login| std::cmp::Reverse(login.place.len()));
    all
}

fn is_for(place: &str, image: &str) -> bool {
    let split = |text: &str| {
        let (host, path) = text.split_once('/').unwrap_or((text, ""));
        (host.split('.').map(str::to_owned).collect::<Vec<_>>(), path.to_owned())
    };
    let ((wanted, path), (host, repository)) = (split(place), split(image));
    let label = |(wanted, label): (&String, &String)| match wanted.split_once('*') {
        Some((first, last)) => {
            label.len() >= first.len() + last.len()
                && label.starts_with(first)
                && label.ends_with(last)
        }
        None => wanted == label,
    };
    let below = repository
        .strip_prefix(&path)
        .is_some_and(|rest| path.is_empty() || rest.is_empty() || rest.starts_with('/'));
    wanted.len() == host.len() && wanted.iter().zip(&host).all(label) && below
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn secret(key: &str, content: &Value) -> Value {
        json!({ "data": { key: BASE64.encode(content.to_string().as_bytes()) } })
    }

    #[test]
    fn both_docker_secret_types_are_read() {
        let auths = json!({
            "https://index.docker.io/v1/": { "auth": "dTpw" },
            "registry.example:5000": { "username": "u", "password": "p" },
            "empty.example": {},
        });
        let new = of_secret(&secret(".dockerconfigjson", &json!({ "auths": auths })));
        assert!(new == of_secret(&secret(".dockercfg", &auths)));
        assert_eq!(
            new.iter().map(|login| login.basic.as_str()).collect::<Vec<_>>(),
            ["dTpw", "dTpw"]
        );
        assert_eq!(matching(&new, "docker.io/library/postgres").len(), 1);
        assert_eq!(matching(&new, "registry.example:5000/x").len(), 1);
        assert!(matching(&new, "registry.example/x").is_empty(), "another port is another server");
        assert!(of_secret(&json!({ "data": { ".dockerconfigjson": "?" } })).is_empty());
        assert!(of_secret(&json!({})).is_empty());
    }

    #[test]
    fn most_specific_login_comes_first() {
        let login = |place: &str| read(place, &json!({ "auth": place })).unwrap();
        let logins =
            ["*.example", "registry.example", "registry.example/land", "registry.example/bund"]
                .map(login);
        let found = matching(&logins, "registry.example/land/akte");
        assert_eq!(
            found.iter().map(|login| login.basic.as_str()).collect::<Vec<_>>(),
            ["registry.example/land", "registry.example", "*.example"]
        );
        assert_eq!(matching(&logins, "registry.example/landes/akte").len(), 2);
        assert!(matching(&logins, "a.registry.example/x").is_empty());
    }
}
