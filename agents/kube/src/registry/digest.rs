//! Checks content against its digest (OCI image-spec, descriptors).

use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256, Sha512};

/// Returns the SHA-256 digest of content.
pub fn of(content: &[u8]) -> String {
    format!("sha256:{}", HEXLOWER.encode(&Sha256::digest(content)))
}

/// Returns true for a digest that can be part of an address.
pub fn is_valid(digest: &str) -> bool {
    let is_hex =
        |hex: &str, length: usize| hex.len() == length && HEXLOWER.decode(hex.as_bytes()).is_ok();
    match digest.split_once(':') {
        Some(("sha256", hex)) => is_hex(hex, 64),
        Some(("sha512", hex)) => is_hex(hex, 128),
        _ => false,
    }
}

/// Fails if the content does not match the digest, or if the algorithm is not supported.
pub fn check(digest: &str, content: &[u8]) -> Result<(), String> {
    let (algorithm, wanted) = digest.split_once(':').unwrap_or_default();
    let found = match algorithm {
        "sha256" => HEXLOWER.encode(&Sha256::digest(content)),
        "sha512" => HEXLOWER.encode(&Sha512::digest(content)),
        _ => return Err(format!("{digest} is not a sha256 or sha512 digest")),
    };
    if found == wanted { Ok(()) } else { Err(format!("the content does not match {digest}")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sha256_and_sha512_digests_are_checked() {
        let of_abc = "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a\
                      2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f";
        let digest = format!("sha512:{of_abc}");
        check(&digest, b"abc").unwrap();
        assert!(check(&digest, b"abd").unwrap_err().contains("does not match"));
        check("sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", b"abc")
            .unwrap();
        assert!(
            check("md5:900150983cd24fb0d6963f7d28e17f72", b"abc")
                .unwrap_err()
                .contains("is not a sha256")
        );
        assert!(is_valid(&digest) && is_valid(&of(b"abc")));
        for bad in ["", "sha256:", "sha256:../../x", &of(b"abc")[..70], &of(b"abc").to_uppercase()]
        {
            assert!(!is_valid(bad), "{bad}");
        }
    }
}
