//! Parses names of images: `postgres`, `registry.example/land/akte:2`, `…@sha256:…`.

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// Host and optional port, as in the image's name.
    pub registry: String,
    pub repository: String,
    pub tag: Option<String>,
    pub digest: Option<String>,
}

/// The registry of images whose name does not contain one.
const HUB: &str = "docker.io";
const HUB_HOST: &str = "registry-1.docker.io";

impl Reference {
    /// Parses a name in the same way as container runtimes. Returns `None` if it is invalid.
    pub fn read(name: &str) -> Option<Self> {
        let (name, digest) =
            name.split_once('@').map_or((name, None), |(name, digest)| (name, Some(digest)));
        // A colon before the last slash belongs to a port.
        let (name, tag) = match name.rsplit_once(':') {
            Some((name, tag)) if !tag.contains('/') => (name, Some(tag)),
            _ => (name, None),
        };

        // Repositories have no capital letters, so a part with capital letters is a host name.
        let is_host = |part: &str| {
            part.contains(['.', ':'])
                || part == "localhost"
                || part.contains(|c: char| c.is_ascii_uppercase())
        };
        let (registry, repository) =
            name.split_once('/').filter(|(host, _)| is_host(host)).unwrap_or((HUB, name));
        let registry = if registry == "index.docker.io" { HUB } else { registry };
        // The official images of Docker Hub are in `library/`, which their names omit, even after
        // `docker.io/`.
        let is_official = registry == HUB && !repository.contains('/');
        let repository =
            if is_official { format!("library/{repository}") } else { repository.to_owned() };

        let is_part = |part: &str| {
            part.starts_with(|first: char| first.is_ascii_lowercase() || first.is_ascii_digit())
                && part
                    .chars()
                    .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "._-".contains(c))
        };
        let is_version = |version: &str, others: &str| {
            version.starts_with(|first: char| first.is_ascii_alphanumeric() || first == '_')
                && version.chars().all(|c| c.is_ascii_alphanumeric() || others.contains(c))
        };
        let fits = repository.split('/').all(is_part)
            && tag.is_none_or(|tag| is_version(tag, "._-"))
            && digest.is_none_or(|digest| is_version(digest, "._-:"));

        let (registry, owned) = (registry.to_owned(), |text: Option<&str>| text.map(str::to_owned));
        fits.then(|| Self { registry, repository, tag: owned(tag), digest: owned(digest) })
    }

    /// Returns the digest, or else the tag.
    pub fn version(&self) -> &str {
        self.digest.as_deref().or(self.tag.as_deref()).unwrap_or("latest")
    }

    /// Returns the host that serves the registry.
    pub fn host(&self) -> &str {
        if self.registry == HUB { HUB_HOST } else { &self.registry }
    }

    /// Returns the name with its registry, and with its digest or tag.
    pub fn complete(&self) -> String {
        format!(
            "{}{}{}",
            self.name(),
            if self.digest.is_some() { '@' } else { ':' },
            self.version()
        )
    }

    /// Returns the key of the registry's login in a Docker configuration.
    pub fn login_key(&self) -> &str {
        if self.host() == HUB_HOST { "https://index.docker.io/v1/" } else { &self.registry }
    }

    /// Returns the name by which logins refer to the image.
    pub fn name(&self) -> String {
        format!("{}/{}", self.registry, self.repository)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn image_names_are_read_as_container_runtimes_do() {
        let digest = "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        let good = [
            ("postgres", ("docker.io", "library/postgres", "latest")),
            ("postgres:16.4-alpine", ("docker.io", "library/postgres", "16.4-alpine")),
            ("docker.io/postgres", ("docker.io", "library/postgres", "latest")),
            ("docker.io/grafana/grafana:1", ("docker.io", "grafana/grafana", "1")),
            ("index.docker.io/redis:7", ("docker.io", "library/redis", "7")),
            ("quay.io/redis", ("quay.io", "redis", "latest")),
            ("Registry/redis", ("Registry", "redis", "latest")),
            ("grafana/grafana", ("docker.io", "grafana/grafana", "latest")),
            ("index.docker.io/library/redis:7", ("docker.io", "library/redis", "7")),
            ("localhost:5000/a/b__c", ("localhost:5000", "a/b__c", "latest")),
            ("registry.land.example/fach/akte:2", ("registry.land.example", "fach/akte", "2")),
            ("[fd00::1]:5000/x:1", ("[fd00::1]:5000", "x", "1")),
            (&format!("quay.io/x/y:1@{digest}"), ("quay.io", "x/y", digest)),
        ];
        for (name, (registry, repository, version)) in good {
            let found = Reference::read(name).unwrap();
            let parts = (found.registry.as_str(), found.repository.as_str(), found.version());
            assert_eq!(parts, (registry, repository, version), "{name}");
        }

        for bad in [
            "",
            "a/../../b",
            "a//b",
            "a/B",
            "a:b c",
            "a:..",
            "a:b c@sha256:0",
            "a.b/",
            "x?y=1",
            "a.b/c#d",
            "a:1:2",
            "a@b@c",
        ] {
            assert_eq!(Reference::read(bad), None, "{bad}");
        }
    }
}
