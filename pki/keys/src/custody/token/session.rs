//! A token in use, and its recovery from failures.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use aws_lc_rs::rand::{SecureRandom as _, SystemRandom};
use cryptoki::error::{Error, RvError};
use cryptoki::mechanism::{Mechanism as Call, MechanismType};
use cryptoki::object::{Attribute, KeyType, ObjectClass};
use cryptoki::session::UserType;
use verbund_model::{Algorithm, PublicKey};

use super::error::TokenError;
use super::key::TokenKey;
use super::login::Login;
use super::mechanisms::Mechanism;
use super::module::{Lent, Module, TokenSelector};
use super::objects::{self, KeyAttributes};
use super::uri::TokenUri;
use super::{MODULE_VARIABLE, TokenKeyInfo};
use crate::custody::label::KeyLabel;
use crate::custody::passphrase_source::PassphraseSource;

/// Length of a new key's CKA_ID in bytes.
const ID: usize = 16;

/// An open token that accepted the PIN. Clones refer to the same token. Every use may block while
/// the token works, and only a few threads can use it at the same time.
#[derive(Clone)]
pub struct Token {
    pub(super) uri: TokenUri,
    module: Arc<Module>,
    selector: TokenSelector,
    login: Arc<Login>,
}

/// A failure. `passing` is true if it may help to open all sessions again.
pub(super) struct Fault {
    pub(super) error: TokenError,
    pub(super) passing: bool,
}

impl From<TokenError> for Fault {
    fn from(error: TokenError) -> Self {
        // A removed token may look empty, and may look like a different token when it returns.
        let passing = matches!(
            error,
            TokenError::TokenMissing { .. }
                | TokenError::Wiped { .. }
                | TokenError::KeyMissing { .. }
                | TokenError::OtherKey { .. }
                | TokenError::NoPublicKey { .. }
                | TokenError::PinNotSet { .. }
                | TokenError::Failed { .. }
                | TokenError::Module { .. }
        );
        Self { error, passing }
    }
}

impl Token {
    /// Opens the token that `uri` names: loads its module, finds the token by its label, and logs
    /// in. `pin` is the source of the PIN if the URI names none and the token has no key pad.
    pub fn open(uri: &TokenUri, pin: &PassphraseSource) -> Result<Self, TokenError> {
        let module = Module::load(&module_path(uri)?)?;
        let selector = TokenSelector {
            token: uri.token.clone(),
            serial: uri.serial.clone(),
            manufacturer: uri.manufacturer.clone(),
            model: uri.model.clone(),
        };
        let login = Arc::new(Login::new(uri.token.clone(), uri.pin.clone(), pin.clone()));
        let token = Self { uri: uri.without_key(), module, selector, login };
        token.run(|_| Ok(()))?;
        Ok(token)
    }

    /// Returns its URI, without a key.
    #[must_use]
    pub const fn uri(&self) -> &TokenUri {
        &self.uri
    }

    /// Creates a key for the purpose `label`, with the name `object`. The key cannot be read or
    /// exported, and only supports the operations of its purpose. If this fails, no new key stays
    /// in the token.
    pub fn generate(&self, object: &str, label: KeyLabel) -> Result<TokenKey, TokenError> {
        self.needs(Mechanism::Generate)?;
        self.needs(use_of(label == KeyLabel::Sealing))?;
        let name = Attribute::Label(object.as_bytes().to_vec());
        let there = self.run(|lent| {
            objects::private_keys(lent.session(), std::slice::from_ref(&name))
                .map_err(|e| self.fault("looking for keys", &e))
        })?;
        if !there.is_empty() {
            return Err(TokenError::KeyExists {
                token: self.uri.token.clone(),
                key: object.to_owned(),
            });
        }
        self.make(object, label)?;
        self.key(&self.uri.with_object(object), label)
    }

    fn make(&self, object: &str, label: KeyLabel) -> Result<(), TokenError> {
        let failed = |e: &Error| self.fault("creating a key", e).error;
        let mut id = vec![0; ID];
        SystemRandom::new().fill(&mut id).map_err(|_| TokenError::Failed {
            token: self.uri.token.clone(),
            verb: "creating a key",
            reason: "the system's random source failed".to_owned(),
        })?;

        let agrees = label == KeyLabel::Sealing;
        let common = [
            Attribute::Token(true),
            Attribute::KeyType(KeyType::EC),
            Attribute::Label(object.as_bytes().to_vec()),
            Attribute::Id(id),
            Attribute::Derive(agrees),
        ];
        let mut public = common.to_vec();
        public.extend([
            Attribute::Class(ObjectClass::PUBLIC_KEY),
            Attribute::Private(false),
            Attribute::EcParams(objects::curve(label.algorithm()).to_vec()),
            Attribute::Verify(!agrees),
            Attribute::Encrypt(false),
            Attribute::Wrap(false),
        ]);
        let mut private = common.to_vec();
        private.extend([
            Attribute::Class(ObjectClass::PRIVATE_KEY),
            Attribute::Private(true),
            Attribute::Sensitive(true),
            Attribute::Extractable(false),
            Attribute::Sign(!agrees),
            Attribute::Decrypt(false),
            Attribute::Unwrap(false),
        ]);

        let lent = self.module.lend(&self.selector, &self.login)?;
        let session = self.module.open_to_write(&lent, &self.login)?;
        let (public, private) = session
            .generate_key_pair(&Call::EccKeyPairGen, &public, &private)
            .map_err(|e| failed(&e))?;

        let attributes = objects::look(&session, private).map_err(|e| failed(&e))?;
        if let Some(why) = attributes.weakness() {
            // The token ignored the attributes, so remove the key again.
            for object in [public, private] {
                session.destroy_object(object).map_err(|e| failed(&e))?;
            }
            return Err(TokenError::Unprotected {
                token: self.uri.token.clone(),
                key: object.to_owned(),
                why,
            });
        }
        Ok(())
    }

    /// Opens the key that `uri` names. Fails if it does not suit the purpose `label`.
    pub fn key(&self, uri: &TokenUri, label: KeyLabel) -> Result<TokenKey, TokenError> {
        self.key_for(uri, label.algorithm(), label == KeyLabel::Sealing)
    }

    /// Opens the key that `uri` names, on either curve.
    pub fn any_key(&self, uri: &TokenUri) -> Result<TokenKey, TokenError> {
        let attributes = self.run(|lent| Ok(self.find(lent, uri)?.1))?;
        let Some(algorithm) = attributes.algorithm else {
            return Err(self.wrong_type(uri, &attributes, "a key on P-256 or P-384"));
        };
        self.key_for(uri, algorithm, attributes.derives && !attributes.signs)
    }

    fn key_for(
        &self,
        uri: &TokenUri,
        algorithm: Algorithm,
        agrees: bool,
    ) -> Result<TokenKey, TokenError> {
        if uri.object.is_none() && uri.id.is_none() {
            return Err(TokenError::NoKeyNamed { token: self.uri.token.clone() });
        }
        self.needs(use_of(agrees))?;
        let uri = uri.moved_to(&self.uri);
        let public = self.run(|lent| {
            let (_, attributes) = self.find(lent, &uri)?;
            self.check(&uri, &attributes, algorithm, agrees)?;
            self.public_key(lent, &uri, &attributes, algorithm)
        })?;
        Ok(TokenKey::new(self.clone(), uri, public, agrees))
    }

    fn check(
        &self,
        uri: &TokenUri,
        attributes: &KeyAttributes,
        algorithm: Algorithm,
        agrees: bool,
    ) -> Result<(), TokenError> {
        if attributes.key_type != Some(KeyType::EC) || attributes.algorithm != Some(algorithm) {
            return Err(self.wrong_type(uri, attributes, algorithm.as_str()));
        }
        if agrees && !attributes.derives {
            return Err(self.wrong_type(
                uri,
                attributes,
                "a key that may derive secrets (CKA_DERIVE)",
            ));
        }
        if !agrees && !attributes.signs {
            return Err(self.wrong_type(uri, attributes, "a key that may sign (CKA_SIGN)"));
        }

        match attributes.weakness() {
            None => Ok(()),
            Some(why) => {
                Err(TokenError::Unprotected { token: self.uri.token.clone(), key: name(uri), why })
            }
        }
    }

    fn wrong_type(&self, uri: &TokenUri, attributes: &KeyAttributes, wanted: &str) -> TokenError {
        let uses = match (attributes.signs, attributes.derives) {
            (true, true) => "which may sign and derive",
            (true, false) => "which may only sign",
            (false, true) => "which may only derive",
            (false, false) => "which may neither sign nor derive",
        };
        TokenError::KeyType {
            token: self.uri.token.clone(),
            key: name(uri),
            found: format!("{}, {uses}", attributes.describe()),
            wanted: wanted.to_owned(),
        }
    }

    /// Finds the private key that `uri` names. Fails unless there is exactly one.
    pub(super) fn find(
        &self,
        lent: &Lent,
        uri: &TokenUri,
    ) -> Result<(cryptoki::object::ObjectHandle, KeyAttributes), Fault> {
        let fault = |e: Error| self.fault("looking for a key", &e);
        let mut template = Vec::new();
        template
            .extend(uri.object.as_ref().map(|label| Attribute::Label(label.clone().into_bytes())));
        template.extend(uri.id.clone().map(Attribute::Id));

        let found = objects::private_keys(lent.session(), &template).map_err(fault)?;
        let token = self.uri.token.clone();
        match found[..] {
            [handle] => Ok((handle, objects::look(lent.session(), handle).map_err(fault)?)),
            [] => {
                let mut present = Vec::new();
                for handle in objects::private_keys(lent.session(), &[]).map_err(fault)? {
                    present.push(objects::look(lent.session(), handle).map_err(fault)?.label);
                }
                let key = name(uri);
                Err(if present.is_empty() {
                    TokenError::Wiped { token, key }.into()
                } else {
                    TokenError::KeyMissing { token, key, present }.into()
                })
            }
            _ => Err(TokenError::KeyAmbiguous { token, key: name(uri), count: found.len() }.into()),
        }
    }

    pub(super) fn public_key(
        &self,
        lent: &Lent,
        uri: &TokenUri,
        attributes: &KeyAttributes,
        algorithm: Algorithm,
    ) -> Result<PublicKey, Fault> {
        let none = |reason: String| TokenError::NoPublicKey {
            token: self.uri.token.clone(),
            key: name(uri),
            reason,
        };
        let points = objects::points(lent.session(), attributes)
            .map_err(|e| self.fault("reading a public key", &e))?;
        let mut keys: Vec<PublicKey> =
            points.iter().filter_map(|p| objects::public_key(algorithm, p)).collect();
        keys.dedup();
        match keys.len() {
            1 => Ok(keys.remove(0)),
            0 => {
                Err(none(format!("{} points found, none on {}", points.len(), algorithm.as_str()))
                    .into())
            }
            count => {
                Err(none(format!("{count} different public keys have its id or label")).into())
            }
        }
    }

    /// Lists all private keys in the token.
    pub fn keys(&self) -> Result<Vec<TokenKeyInfo>, TokenError> {
        self.run(|lent| {
            let fault = |e: Error| self.fault("listing keys", &e);
            let mut keys = Vec::new();
            for handle in objects::private_keys(lent.session(), &[]).map_err(fault)? {
                let attributes = objects::look(lent.session(), handle).map_err(fault)?;
                let mut uri = self.uri.with_object(attributes.label.clone());
                uri.id = Some(attributes.id.clone()).filter(|id| !id.is_empty());
                let public = attributes
                    .algorithm
                    .and_then(|a| self.public_key(lent, &uri, &attributes, a).ok());
                let protected = attributes.weakness().is_none();
                let (kind, signs, agrees) =
                    (attributes.describe(), attributes.signs, attributes.derives);
                keys.push(TokenKeyInfo { uri, public, kind, signs, agrees, protected });
            }
            keys.sort_by(|a, b| (&a.uri.object, &a.uri.id).cmp(&(&b.uri.object, &b.uri.id)));
            Ok(keys)
        })
    }

    /// Returns the mechanisms that Verbund needs and the token does not support.
    pub fn missing_mechanisms(&self) -> Result<Vec<Mechanism>, TokenError> {
        let has = self.run(|lent| {
            self.module
                .context()
                .get_mechanism_list(lent.slot)
                .map_err(|e| self.fault("listing its mechanisms", &e))
        })?;
        let of = |mechanism: &Mechanism| match mechanism {
            Mechanism::Generate => MechanismType::ECC_KEY_PAIR_GEN,
            Mechanism::Sign => MechanismType::ECDSA,
            Mechanism::Agree => MechanismType::ECDH1_DERIVE,
        };
        Ok(Mechanism::ALL.into_iter().filter(|mechanism| !has.contains(&of(mechanism))).collect())
    }

    /// Fails if the token does not list the mechanism. The list is not always right, because some
    /// modules support more than they list. But trying a mechanism instead is no better, because
    /// other modules then fail with arbitrary errors.
    fn needs(&self, mechanism: Mechanism) -> Result<(), TokenError> {
        if self.missing_mechanisms()?.contains(&mechanism) {
            return Err(TokenError::MechanismMissing { token: self.uri.token.clone(), mechanism });
        }
        Ok(())
    }

    /// Runs `work` with a session. If it fails with a passing fault, opens all sessions again and
    /// runs it once more.
    pub(super) fn run<T>(&self, work: impl Fn(&Lent) -> Result<T, Fault>) -> Result<T, TokenError> {
        let epoch = self.module.epoch();
        match self.once(&work) {
            Ok(value) => Ok(value),
            Err(fault) if fault.passing && self.module.reset(epoch, &self.uri.token)? => {
                self.once(&work).map_err(|fault| fault.error)
            }
            Err(fault) => Err(fault.error),
        }
    }

    fn once<T>(&self, work: impl Fn(&Lent) -> Result<T, Fault>) -> Result<T, Fault> {
        let lent = self.module.lend(&self.selector, &self.login)?;
        work(&lent)
    }

    /// Logs in for one use of a key that was begun in a lent session.
    pub(super) fn log_in_for_use(&self, lent: &Lent) -> Result<(), TokenError> {
        self.module.log_in(lent.session(), lent.slot, UserType::ContextSpecific, &self.login)
    }

    /// Converts an error of the module.
    pub(super) fn fault(&self, verb: &'static str, error: &Error) -> Fault {
        let token = || self.uri.token.clone();
        let mechanism = match verb {
            "signing" => Mechanism::Sign,
            "agreeing" => Mechanism::Agree,
            _ => Mechanism::Generate,
        };
        match error {
            Error::Pkcs11(RvError::MechanismInvalid, _) => {
                TokenError::MechanismMissing { token: token(), mechanism }.into()
            }
            other => TokenError::Failed { token: token(), verb, reason: other.to_string() }.into(),
        }
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Token({})", self.uri)
    }
}

const fn use_of(agrees: bool) -> Mechanism {
    if agrees { Mechanism::Agree } else { Mechanism::Sign }
}

/// Returns a key's name for messages.
pub(super) fn name(uri: &TokenUri) -> String {
    match (&uri.object, &uri.id) {
        (Some(object), _) => object.clone(),
        (None, Some(id)) => id.iter().map(|byte| format!("{byte:02x}")).collect(),
        (None, None) => String::new(),
    }
}

fn module_path(uri: &TokenUri) -> Result<PathBuf, TokenError> {
    if let Some(path) = &uri.module {
        return Ok(path.clone());
    }
    let missing = || TokenError::NoModule { token: uri.token.clone(), variable: MODULE_VARIABLE };
    std::env::var_os(MODULE_VARIABLE)
        .filter(|path| !path.is_empty())
        .map(PathBuf::from)
        .ok_or_else(missing)
}
