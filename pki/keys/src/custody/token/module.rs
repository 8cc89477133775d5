//! A loaded PKCS#11 module and its sessions.
//!
//! A module is loaded and initialised once per process, and a login is valid for the whole process,
//! not for a session. So modules are kept in a table. Each token has a small pool that lends
//! sessions, which limits how many threads wait for a slow token.
//!
//! After a token was removed, its sessions and handles are invalid. Many modules find tokens only
//! while they initialise. So one thread waits until no session is lent, closes all sessions and
//! initialises the library again. That begins a new epoch. Handles are valid only in the epoch in
//! which they were obtained.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error, RvError};
use cryptoki::session::{Session, UserType};
use cryptoki::slot::{Slot, TokenInfo};
use cryptoki::types::RawAuthPin;

use super::error::TokenError;
use super::login::{Login, Pin};

/// The maximum number of sessions per token, and so of threads that use it at the same time.
pub(super) const SESSIONS: usize = 4;
/// How long a thread waits for a session, or until all others have returned theirs.
const SESSION_TIMEOUT: Duration = Duration::from_secs(20);
/// Minimum time between two initialisations of the library, because each one ends all sessions.
const BETWEEN_RESETS: Duration = Duration::from_millis(500);

static MODULES: Mutex<BTreeMap<PathBuf, Arc<Module>>> = Mutex::new(BTreeMap::new());

/// The attributes that identify a token. Slot numbers are not among them, because they change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TokenSelector {
    pub(super) token: String,
    pub(super) serial: Option<String>,
    pub(super) manufacturer: Option<String>,
    pub(super) model: Option<String>,
}

impl TokenSelector {
    fn is(&self, info: &TokenInfo) -> bool {
        let fits = |wanted: &Option<String>, found: &str| {
            wanted.as_deref().is_none_or(|w| w.trim_end() == found.trim_end())
        };
        info.label().trim_end() == self.token.trim_end()
            && fits(&self.serial, info.serial_number())
            && fits(&self.manufacturer, info.manufacturer_id())
            && fits(&self.model, info.model())
    }
}

pub(super) struct Module {
    path: PathBuf,
    context: Pkcs11,
    state: Mutex<State>,
    returned: Condvar,
}

#[derive(Default)]
struct State {
    ready: bool,
    epoch: u64,
    reset: Option<Instant>,
    tokens: BTreeMap<TokenSelector, Opened>,
}

struct Opened {
    slot: Slot,
    idle: Vec<Session>,
    lent: usize,
}

/// A session that is lent until this value is dropped.
pub(super) struct Lent {
    module: Arc<Module>,
    selector: TokenSelector,
    session: Option<Session>,
    /// The epoch in which handles of this session are valid.
    pub(super) epoch: u64,
    /// Slot in which the token was found.
    pub(super) slot: Slot,
}

impl Module {
    /// Returns the module at `path`, and loads it on first use. Fails if the file does not exist or
    /// is not a PKCS#11 module.
    pub(super) fn load(path: &Path) -> Result<Arc<Self>, TokenError> {
        let mut modules = MODULES.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(module) = modules.get(path) {
            return Ok(Arc::clone(module));
        }
        if !path.exists() {
            return Err(TokenError::ModuleNotFound { path: path.to_owned() });
        }
        let unusable =
            |e: Error| TokenError::Module { path: path.to_owned(), reason: e.to_string() };
        let context = Pkcs11::new(path).map_err(unusable)?;
        let (state, returned) = (Mutex::default(), Condvar::new());
        let module = Arc::new(Self { path: path.to_owned(), context, state, returned });
        modules.insert(path.to_owned(), Arc::clone(&module));
        Ok(module)
    }

    /// Returns the library's functions. Use them only with a lent session or its slot.
    pub(super) fn context(&self) -> &Pkcs11 {
        &self.context
    }

    /// Returns the current epoch, in which new handles are valid.
    pub(super) fn epoch(&self) -> u64 {
        self.lock().epoch
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // A panic cannot damage the state, because dropping a lent session returns it.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lends a session that is logged in. Waits while all are in use. Fails if the token is
    /// missing, refuses the PIN or stays busy.
    pub(super) fn lend(
        self: &Arc<Self>,
        selector: &TokenSelector,
        login: &Login,
    ) -> Result<Lent, TokenError> {
        let deadline = Instant::now() + SESSION_TIMEOUT;
        let mut state = self.lock();

        loop {
            self.make_ready(&mut state)?;
            let epoch = state.epoch;
            let opened = match state.tokens.get_mut(selector) {
                Some(opened) => opened,
                None => {
                    let slot = self.find(selector)?;
                    state.tokens.entry(selector.clone()).or_insert(Opened {
                        slot,
                        idle: Vec::new(),
                        lent: 0,
                    })
                }
            };

            if opened.lent < SESSIONS {
                let session = match opened.idle.pop() {
                    Some(session) => session,
                    None => self.open(opened.slot, false, login)?,
                };
                opened.lent += 1;
                let (selector, slot) = (selector.clone(), opened.slot);
                return Ok(Lent {
                    module: Arc::clone(self),
                    selector,
                    session: Some(session),
                    epoch,
                    slot,
                });
            }

            state = self.wait(state, deadline, &selector.token)?;
        }
    }

    /// Opens a session with write access outside the pool, in the slot of a lent one.
    pub(super) fn open_to_write(&self, lent: &Lent, login: &Login) -> Result<Session, TokenError> {
        self.open(lent.slot, true, login)
    }

    fn wait<'a>(
        &self,
        state: MutexGuard<'a, State>,
        deadline: Instant,
        token: &str,
    ) -> Result<MutexGuard<'a, State>, TokenError> {
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(TokenError::Busy {
                token: token.to_owned(),
                most: SESSIONS,
                seconds: SESSION_TIMEOUT.as_secs(),
            });
        }
        let (state, _) =
            self.returned.wait_timeout(state, left).unwrap_or_else(PoisonError::into_inner);
        Ok(state)
    }

    fn make_ready(&self, state: &mut State) -> Result<(), TokenError> {
        if state.ready {
            return Ok(());
        }
        match self.context.initialize(CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK)) {
            // Another component of this process may have initialised it first.
            Ok(()) | Err(Error::Pkcs11(RvError::CryptokiAlreadyInitialized, _)) => {
                state.ready = true;
                Ok(())
            }
            Err(error) => {
                Err(TokenError::Module { path: self.path.clone(), reason: error.to_string() })
            }
        }
    }

    fn find(&self, selector: &TokenSelector) -> Result<Slot, TokenError> {
        let failed =
            |e: Error| TokenError::Module { path: self.path.clone(), reason: e.to_string() };
        let (mut found, mut present) = (Vec::new(), Vec::new());
        for slot in self.context.get_slots_with_token().map_err(failed)? {
            // A token that is being removed counts as missing.
            let Ok(info) = self.context.get_token_info(slot) else { continue };
            if info.token_initialized() {
                present.push(info.label().trim_end().to_owned());
                if selector.is(&info) {
                    found.push(slot);
                }
            }
        }

        match found[..] {
            [slot] => Ok(slot),
            [] => {
                let (token, module) = (selector.token.clone(), self.path.clone());
                Err(TokenError::TokenMissing { token, module, present })
            }
            _ => Err(TokenError::TokenAmbiguous {
                token: selector.token.clone(),
                count: found.len(),
            }),
        }
    }

    fn open(&self, slot: Slot, write: bool, login: &Login) -> Result<Session, TokenError> {
        let failed = |verb, e: &Error| login.failed(verb, e);
        let open = if write { Pkcs11::open_rw_session } else { Pkcs11::open_ro_session };
        let session = open(&self.context, slot).map_err(|e| failed("opening a session", &e))?;
        if !self.token_info(slot, login)?.login_required() {
            return Ok(session);
        }
        // The login is valid for the whole process. So only the first session has to log in.
        match session.get_session_info().map(|info| info.session_state()) {
            Ok(
                cryptoki::session::SessionState::RoUser | cryptoki::session::SessionState::RwUser,
            ) => {
                return Ok(session);
            }
            Ok(_) => {}
            Err(e) => return Err(failed("reading a session's state", &e)),
        }
        self.log_in(&session, slot, UserType::User, login)?;
        Ok(session)
    }

    fn token_info(&self, slot: Slot, login: &Login) -> Result<TokenInfo, TokenError> {
        self.context.get_token_info(slot).map_err(|e| login.failed("reading its state", &e))
    }

    /// Logs in as the user. With CKU_CONTEXT_SPECIFIC, logs in again for a single use of a key.
    pub(super) fn log_in(
        &self,
        session: &Session,
        slot: Slot,
        user: UserType,
        login: &Login,
    ) -> Result<(), TokenError> {
        let info = self.token_info(slot, login)?;
        let token = || login.token().to_owned();
        if info.user_pin_locked() {
            return Err(TokenError::PinLocked { token: token() });
        }
        if !info.user_pin_initialized() {
            return Err(TokenError::PinNotSet { token: token() });
        }

        let pin = login.pin(info.protected_authentication_path(), info.user_pin_final_try())?;
        let answer = match &pin {
            Pin::Pad => session.login(user, None),
            Pin::Typed(bytes) => {
                session.login_with_raw(user, &RawAuthPin::new(Box::new(bytes.to_vec())))
            }
        };

        match answer {
            Ok(()) | Err(Error::Pkcs11(RvError::UserAlreadyLoggedIn, _)) => {
                login.accepted(pin);
                Ok(())
            }
            Err(Error::Pkcs11(
                RvError::PinIncorrect | RvError::PinInvalid | RvError::PinLenRange,
                _,
            )) => {
                let after = self.context.get_token_info(slot).ok();
                if after.as_ref().is_some_and(TokenInfo::user_pin_locked) {
                    return Err(TokenError::PinLocked { token: token() });
                }
                Err(login.refused(&pin, after.is_some_and(|info| info.user_pin_final_try())))
            }
            Err(Error::Pkcs11(RvError::PinLocked, _)) => {
                Err(TokenError::PinLocked { token: token() })
            }
            Err(Error::Pkcs11(RvError::UserPinNotInitialized, _)) => {
                Err(TokenError::PinNotSet { token: token() })
            }
            Err(e) => Err(login.failed("logging in", &e)),
        }
    }

    /// Closes all sessions and initialises the library again, because handles of `epoch` became
    /// invalid. Does nothing if another thread has done so since, or if it was done a moment ago.
    /// Returns true if another attempt is worthwhile. Fails if other threads do not return their
    /// sessions.
    pub(super) fn reset(&self, epoch: u64, token: &str) -> Result<bool, TokenError> {
        let deadline = Instant::now() + SESSION_TIMEOUT;
        let mut state = self.lock();
        while state.epoch == epoch && state.tokens.values().any(|opened| opened.lent > 0) {
            state = self.wait(state, deadline, token)?;
        }

        if state.epoch != epoch {
            return Ok(true);
        }
        if state.reset.is_some_and(|at| at.elapsed() < BETWEEN_RESETS) {
            return Ok(false);
        }

        // Close the sessions first. Later, their numbers may refer to sessions of others.
        state.tokens.clear();
        state.ready = false;
        state.epoch += 1;

        // This fails if the library is not initialised, which is fine.
        let _ = self.context.clone().finalize();
        self.make_ready(&mut state)?;
        state.reset = Some(Instant::now());
        self.returned.notify_all();
        Ok(true)
    }
}

impl Lent {
    pub(super) fn module_path(&self) -> &Path {
        &self.module.path
    }

    pub(super) fn session(&self) -> &Session {
        // The session is only taken out when this value is dropped.
        #[allow(clippy::expect_used)]
        self.session.as_ref().expect("the session is present until it is returned")
    }
}

impl Drop for Lent {
    fn drop(&mut self) {
        let mut state = self.module.lock();
        if let Some(opened) = state.tokens.get_mut(&self.selector) {
            opened.lent -= 1;
            opened.idle.extend(self.session.take());
        }
        drop(state);
        self.module.returned.notify_all();
    }
}
