//! Resolves the targets of redirects and links, and keeps passwords with their servers.

use http::header::LINK;
use http::{HeaderMap, HeaderValue, Uri};

/// Values of the header `Authorization`, each for one server.
#[derive(Clone, Debug, Default)]
pub struct Authorizations(Vec<(Uri, HeaderValue)>);

impl Authorizations {
    pub fn of(&self, uri: &Uri) -> Option<&HeaderValue> {
        self.0.iter().find(|(server, _)| is_same_server(server, uri)).map(|(_, value)| value)
    }

    pub fn set(&mut self, uri: &Uri, value: Option<HeaderValue>) {
        self.0.retain(|(server, _)| !is_same_server(server, uri));
        self.0.extend(value.map(|value| (uri.clone(), value)));
    }
}

/// Returns the address of the next page of a list (RFC 8288).
pub fn next_page(asked: &Uri, headers: &HeaderMap) -> Option<String> {
    let values = headers.get_all(LINK).iter().filter_map(|value| value.to_str().ok());
    let mut links =
        values.flat_map(|value| value.split('<')).filter_map(|link| link.split_once('>'));

    let is_next =
        |parameter: &str| parameter.replace(['"', ' '], "").eq_ignore_ascii_case("rel=next");
    links
        .find(|(_, parameters)| parameters.split([';', ',']).any(is_next))
        .map(|(link, _)| resolve(asked, link))
}

/// Resolves a `Location` against the address of the request (RFC 3986, 5.2).
pub fn resolve(asked: &Uri, location: &str) -> String {
    let location = location.split('#').next().unwrap_or_default();
    let is_scheme =
        |text: &str| text.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c));
    if location.split_once(':').is_some_and(|(scheme, _)| !scheme.is_empty() && is_scheme(scheme)) {
        return location.to_owned();
    }
    if location.starts_with("//") {
        return format!("https:{location}");
    }

    let authority = asked.authority().map_or("", |authority| authority.as_str());
    let (path, query) = location.find('?').map_or((location, ""), |at| location.split_at(at));
    let path = match path {
        "" => asked.path().to_owned(),
        path if path.starts_with('/') => without_dots(path),
        path => {
            let folder = asked.path().rsplit_once('/').map_or("", |(folder, _)| folder);
            without_dots(&format!("{folder}/{path}"))
        }
    };

    format!("https://{authority}{path}{query}")
}

/// Returns true if two `https` addresses belong to the same server, which may then get the same
/// password.
pub fn is_same_server(one: &Uri, other: &Uri) -> bool {
    let port = |uri: &Uri| uri.port_u16().unwrap_or(443);
    one.host() == other.host() && port(one) == port(other)
}

/// Removes the segments `.` and `..` from a path that begins with a slash.
fn without_dots(path: &str) -> String {
    let mut kept: Vec<&str> = Vec::new();
    let segments: Vec<&str> = path.split('/').skip(1).collect();
    for (at, segment) in segments.iter().enumerate() {
        match *segment {
            "." => {}
            ".." => drop(kept.pop()),
            segment => kept.push(segment),
        }
        // A dot segment at the end refers to a folder.
        if at + 1 == segments.len() && matches!(*segment, "." | "..") {
            kept.push("");
        }
    }
    format!("/{}", kept.join("/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relative_references_are_resolved() {
        let asked: Uri = "https://registry.example:5000/v2/a/blobs/x?y=1".parse().unwrap();
        let cases = [
            ("https://store.example/1", "https://store.example/1"),
            ("http://store.example/1", "http://store.example/1"),
            ("//store.example/1?sig=a:b", "https://store.example/1?sig=a:b"),
            ("/store/1", "https://registry.example:5000/store/1"),
            ("1", "https://registry.example:5000/v2/a/blobs/1"),
            ("./1?sig=/../", "https://registry.example:5000/v2/a/blobs/1?sig=/../"),
            ("../../store/1#part", "https://registry.example:5000/v2/store/1"),
            ("../../../../..", "https://registry.example:5000/"),
            ("?sig=1", "https://registry.example:5000/v2/a/blobs/x?sig=1"),
        ];
        for (location, wanted) in cases {
            assert_eq!(resolve(&asked, location), wanted, "{location}");
        }
    }
}
