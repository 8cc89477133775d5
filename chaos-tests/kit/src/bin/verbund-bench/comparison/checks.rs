//! Measures how many signatures this machine checks. Every replica checks every write, and in this
//! benchmark all replicas share the machine. This limits the number of single writes, even if
//! everything else is fast.

use std::thread::{available_parallelism, scope};
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, ensure};
use verbund_identity::SignatureVerifier as _;
use verbund_keys::{AwsVerifier, Signer as _, SoftwareKey};
use verbund_model::Algorithm;

/// Duration of the measurement.
const SPAN: Duration = Duration::from_millis(500);
/// Signed bytes: about as many as in a statement that writes 256 bytes.
const MESSAGE: [u8; 512] = [7; 512];

/// Returns how many P-256 signatures all cores together check in a second, with the daemons'
/// verifier. No other load may run at the same time.
pub fn per_second() -> Result<f64> {
    let key = SoftwareKey::generate(Algorithm::P256)?;
    let signature = key.sign(&MESSAGE)?;
    let check = || {
        let (start, mut good) = (Instant::now(), 0_u32);
        while start.elapsed() < SPAN && AwsVerifier.verify(key.public_key(), &MESSAGE, &signature) {
            good += 1;
        }
        f64::from(good) / start.elapsed().as_secs_f64()
    };

    let cores = available_parallelism()?.get();
    let rate: f64 = scope(|scope| -> Result<f64> {
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(check)).collect();
        threads
            .into_iter()
            .map(|thread| thread.join().map_err(|_| anyhow!("a thread that checks has panicked")))
            .sum()
    })?;

    ensure!(rate > 0.0, "a signature that was just made does not verify");
    Ok(rate)
}
