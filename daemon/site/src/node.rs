//! Adds a node to one of the user's sites. [`prepare`] creates its key, and the change that
//! requests its admission. [`enrol`] writes the result to its directory.

mod origin;

use std::path::Path;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, read_all};
use verbund_config::files;
use verbund_identity::{TrustDomain, node_binding};
use verbund_join::enrolment::{Enrolment, EnrolmentError};
use verbund_join::protocol::Member;
use verbund_keys::site_keys::object_label;
use verbund_keys::{Access, KeyFile, KeyLabel, Signer as _, SiteKeys, StoredKey};
use verbund_model::resource::{Address, Der, Node, NodeStanding, Site};
use verbund_model::view::Kind;
use verbund_model::{Command, NodeId, SiteName};
use verbund_operations::key_cost::passphrase_cost;
use verbund_operations::members::proposal;
use verbund_texts::t;

use crate::local_site::{configuration, keys_directory};
use crate::passphrases::Passphrases;
use crate::unlocking::Unlocking;

/// A new node of one of the user's sites.
pub struct New<'a> {
    pub site: SiteName,
    /// The data directory of the new node.
    pub data_dir: &'a Path,
    /// The data directory that contains the site's keys.
    pub ca_dir: &'a Path,
    /// The addresses at which others reach the node, if the configuration does not have them.
    pub addresses: Vec<Address>,
    /// The path of the daemon's configuration.
    pub config: Option<&'a Path>,
}

/// A node whose key is ready.
pub struct Prepared {
    /// Requests the node's admission.
    pub change: Change,
    /// True if other nodes cannot connect to it.
    pub lacks_address: bool,
}

/// Creates the node's key in `data_dir`, and has the issuing CA in `ca_dir` sign it. The
/// configuration names the source of the passphrase for the site's keys, which differs from the
/// user's.
pub async fn prepare(
    client: &Client,
    new: New<'_>,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<Prepared, Failure> {
    let New { site, data_dir, ca_dir, mut addresses, config } = new;
    origin::check(&site, ca_dir, data_dir)?;
    let config = configuration(config)?;
    if let Some(config) = config.as_ref().filter(|_| addresses.is_empty()) {
        addresses = config.advertise.clone();
    }
    verbund_config::check_advertised(&addresses).map_err(Failure::usage)?;

    let ca_keys = keys_directory(ca_dir);
    let unlocking =
        Unlocking::to_open(passphrases.of_site_beside_own(config.as_ref(), tell), &ca_keys)?;
    let access = unlocking.access();
    let ca = SiteKeys::open(&ca_keys, unlocking.access()).map_err(origin::unopened)?;

    let federation = proposal::federation(client).await?.name;
    let wanted = TrustDomain { site: site.clone(), federation };
    if *ca.trust_domain() != wanted {
        let found = ca.trust_domain().to_string();
        return Err(Failure::new(t!(
            "found-other-site",
            found = found,
            wanted = wanted.to_string()
        )));
    }

    match Enrolment::read(ca_dir) {
        Ok((enrolment, _)) if enrolment.federation != client.context().federation => {
            return Err(Failure::new(t!(
                "node-other-federation",
                path = ca_dir.display().to_string()
            )));
        }
        // After the loss of a disk, there may be only a copy of the keys.
        Ok(_) | Err(EnrolmentError::None { .. }) => {}
        Err(error) => return Err(error.into()),
    }

    let keys = keys_directory(data_dir);
    let path = keys.join("node.key");
    copy_site_keys(&ca_keys, &keys)?;
    // The key of an earlier attempt is used again. Its binding is the same, so that no second node
    // is created.
    let stored = if path.exists() {
        StoredKey::read(&path)?
    } else {
        make_key(&ca_keys, &path, &wanted, &unlocking, &access)?
    };
    stored.expect_label(KeyLabel::Node)?;
    let node = stored.unlock(&access)?;

    let binding = node_binding(&client.context().federation, &site, node.public_key());
    let about = t!("about-add-node", site = site.to_string());
    let lacks_address = addresses.is_empty();
    let command = Command::AddNode {
        site,
        key: node.public_key().clone(),
        addresses,
        issuing_proof: Der(ca.ca().signer().sign(&binding)?),
        node_proof: Der(node.sign(&binding)?),
    };
    Ok(Prepared { change: Change { about, command, precondition: None }, lacks_address })
}

/// Creates a node's key where the site's issuing CA is kept: in an encrypted file, or in the same
/// token under its own name.
fn make_key(
    ca_keys: &Path,
    path: &Path,
    trust_domain: &TrustDomain,
    unlocking: &Unlocking,
    access: &Access<'_>,
) -> Result<StoredKey, Failure> {
    let ca = StoredKey::read(&ca_keys.join("ca.key"))?;
    if let Some(uri) = ca.token() {
        let number: u32 = rand::random();
        let object = format!("{}-{number:08x}", object_label(trust_domain, KeyLabel::Node));
        return Ok(StoredKey::create_in_token(
            path,
            KeyLabel::Node,
            &uri.without_key(),
            &object,
            access,
        )?);
    }

    // The passphrase has opened the encrypted key of the CA before.
    let passphrase = unlocking.passphrase().ok_or_else(|| Failure::internal("node add"))?;
    Ok(StoredKey::Sealed(KeyFile::create(path, KeyLabel::Node, passphrase, passphrase_cost())?))
}

/// Copies what every node of a site needs, encrypted as it is: the issuing CA for the node's own
/// certificates, and the sealing key. The root's key stays where it is.
pub(crate) fn copy_site_keys(from: &Path, to: &Path) -> Result<(), Failure> {
    files::make_directory(to)?;
    let fixed = ["site.json", "root.pem", "ca.key", "ca.csr", "ca.pem", "ca.active", "sealing.key"]
        .map(str::to_owned);
    // During a rotation, there are further issuing CAs and sealing keys.
    let entries: Vec<_> = std::fs::read_dir(from)?.collect::<Result<_, _>>()?;
    let further = entries.iter().filter_map(|entry| entry.file_name().into_string().ok());

    for name in fixed
        .into_iter()
        .chain(further.filter(|name| name.starts_with("ca-") || name.starts_with("sealing-")))
    {
        let (from, to) = (from.join(&name), to.join(&name));
        if !from.try_exists()? {
            continue;
        }
        let bytes = std::fs::read(&from)?;
        match std::fs::read(&to) {
            Ok(there) if there == bytes => {}
            Ok(_) => {
                return Err(Failure::new(t!("node-other-keys", path = to.display().to_string())));
            }
            Err(_) => files::create(&to, &bytes)?,
        }
    }
    Ok(())
}

/// Writes the enrolment of the new node, with the current members.
pub async fn enrol(client: &Client, node: NodeId, data_dir: &Path) -> Result<(), Failure> {
    let TrustDomain { site, federation } = SiteKeys::trust_domain_of(&keys_directory(data_dir))?;
    let genesis = client.genesis().await?;
    let sites: Vec<Site> = read_all(client, Kind::Site).await?;
    let nodes = client.list(Kind::Node).await?;

    let mut members = Vec::new();
    for resource in &nodes.value {
        let other: Node = from_resource(resource)?;
        let site = sites.iter().find(|site| site.name == other.site);
        if let Some(site) = site.filter(|_| other.standing == NodeStanding::Active) {
            members.push(Member {
                node: other.id,
                site: site.name.clone(),
                organisation: site.organisation.clone(),
                anchors: site.anchors.clone(),
                addresses: other.addresses,
            });
        }
    }

    let enrolment = Enrolment {
        v: Enrolment::VERSION,
        federation: client.context().federation,
        federation_name: federation,
        generation: node.generation(),
        site,
        node,
        index: nodes.index,
        members,
    };
    Ok(enrolment.write(data_dir, &genesis)?)
}
