//! Keys that need the PIN for each use (CKA_ALWAYS_AUTHENTICATE), such as the one for signatures on
//! a PIV card (slot 9C).
//!
//! The PIN is given between C_SignInit and C_Sign, by C_Login with CKU_CONTEXT_SPECIFIC. The
//! library makes both calls in one function. So this module makes the second one itself, in the
//! same session.

#![allow(
    unsafe_code,
    reason = "C_Sign is a C function, and the library offers it with C_SignInit before it only"
)]

use std::path::Path;
use std::ptr;

use cryptoki::mechanism::Mechanism as Call;
use cryptoki::object::ObjectHandle;
use cryptoki::session::Session;
use cryptoki_sys::{CK_SESSION_HANDLE, CK_ULONG, CKR_OK, Pkcs11};

use super::error::TokenError;
use super::module::Lent;
use super::session::{Fault, Token};

/// Maximum length of a signature in bytes: two numbers on P-384.
const LONGEST: usize = 96;

impl Token {
    /// Signs a digest with ECDSA, using a key that needs the PIN first.
    pub(super) fn sign_with_pin(
        &self,
        lent: &Lent,
        key: ObjectHandle,
        digest: &[u8],
    ) -> Result<Vec<u8>, Fault> {
        lent.session().sign_init(&Call::Ecdsa, key).map_err(|e| self.fault("signing", &e))?;
        self.log_in_for_use(lent)?;
        let failed =
            |reason| TokenError::Failed { token: self.uri.token.clone(), verb: "signing", reason };
        Ok(finish(lent.module_path(), lent.session(), digest).map_err(failed)?)
    }
}

/// Completes the signature that was begun in a session.
fn finish(module: &Path, session: &Session, digest: &[u8]) -> Result<Vec<u8>, String> {
    // The library provides a session's handle only as text.
    let handle: CK_SESSION_HANDLE =
        session.to_string().parse().map_err(|_| "the session has no number".to_owned())?;

    // SAFETY: the session belongs to this module, which stays loaded. This call only increases its
    // reference count.
    let library = unsafe { Pkcs11::new(module) }.map_err(|e| e.to_string())?;
    let get_functions = library.C_GetFunctionList.as_ref().map_err(ToString::to_string)?;
    let mut functions = ptr::null_mut();
    // SAFETY: the pointer is valid for the call.
    let answer = unsafe { get_functions(&raw mut functions) };
    // SAFETY: after CKR_OK, it points to the module's function table, which lives as long as the
    // module.
    let functions = if answer == CKR_OK { unsafe { functions.as_ref() } } else { None };
    let sign =
        functions.and_then(|functions| functions.C_Sign).ok_or("the module has no C_Sign")?;

    let (mut input, mut signature) = (digest.to_vec(), vec![0; LONGEST]);
    let input_length = CK_ULONG::try_from(input.len()).map_err(|e| e.to_string())?;
    let mut length = CK_ULONG::try_from(signature.len()).map_err(|e| e.to_string())?;
    // SAFETY: both buffers have the given lengths, and nothing else uses the session while it is
    // lent.
    let answer = unsafe {
        sign(handle, input.as_mut_ptr(), input_length, signature.as_mut_ptr(), &raw mut length)
    };
    if answer != CKR_OK {
        return Err(format!("C_Sign answered {answer:#x}"));
    }

    signature.truncate(usize::try_from(length).map_err(|e| e.to_string())?);
    Ok(signature)
}
