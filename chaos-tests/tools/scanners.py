"""Checks every TLS listener with sslyze and testssl.sh by the rules of BSI TR-02102-2, and a weak server as control."""

import json
import subprocess

import sslyze
from authority import Authority
from federation import Program, free_ports
from findings import Findings
from sslyze.tls_config_checker.tls_config_checker import (
    SCAN_COMMANDS_NEEDED_BY_TLS_CONFIG_CHECKER,
    ServerNotCompliantWithTlsConfiguration,
    TlsConfigurationAsJson,
    check_server_against_tls_configuration,
)

# TR-02102-2, 3.4 for TLS 1.3 as a profile for sslyze, with lifetimes from TR-03116-TS. Verbund adds one hybrid group.
NONE = {"caddy": [], "go": [], "iana": [], "openssl": []}
TR_02102_2 = TlsConfigurationAsJson(
    tls_versions={"TLSv1.3"},
    ciphersuites={"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_AES_128_CCM_SHA256"},
    ciphers=NONE,
    tls_curves={"secp256r1", "secp384r1", "secp521r1", "SecP256r1MLKEM768"},
    ecdh_param_size=250,
    dh_param_size=3000,
    certificate_types={"ecdsa"},
    certificate_curves={"secp256r1", "secp384r1", "secp521r1"},
    certificate_signatures={"ecdsa-with-SHA256", "ecdsa-with-SHA384", "ecdsa-with-SHA512"},
    rsa_key_size=3000,
    maximum_certificate_lifespan=3 * 365 + 1,
    recommended_certificate_lifespan=365,
    server_preferred_order=True,
    ocsp_staple=False,
    hsts_min_age=0,
)

BAD = "LOW", "MEDIUM", "HIGH", "CRITICAL", "FATAL"

KNOWN = {
    (
        "testssl.sh",
        "cert_expirationStatus",
    ): "a node's certificate is valid for 24 hours on purpose, and is renewed after 12 to 18",
    ("testssl.sh", "cert_notAfter"): "the same",
    (
        "testssl.sh",
        "HSTS",
    ): "HSTS applies to all ports of a host, but revocation lists need HTTP without TLS (RFC 5280, 8)",
}


def sslyze_finds(port, anchor):
    """Returns the violations of the profile at a listener, by name."""
    scan = sslyze.ServerScanRequest(
        server_location=sslyze.ServerNetworkLocation(hostname="localhost", port=port, ip_address="127.0.0.1"),
        network_configuration=sslyze.ServerNetworkConfiguration(tls_server_name_indication="localhost"),
        scan_commands=SCAN_COMMANDS_NEEDED_BY_TLS_CONFIG_CHECKER | {sslyze.ScanCommand.TLS_1_3_EARLY_DATA},
        scan_commands_extra_arguments=sslyze.ScanCommandsExtraArguments(
            certificate_info=sslyze.CertificateInfoExtraArgument(custom_ca_file=anchor)
        ),
    )
    scanner = sslyze.Scanner()
    scanner.queue_scans([scan])
    (result,) = scanner.get_results()
    if result.scan_result is None:
        return {"connectivity": result.connectivity_error_trace}
    found = {}
    # There is no result if the listener requires a client certificate, and such a listener accepts no early data.
    early = result.scan_result.tls_1_3_early_data.result
    if early and early.supports_early_data:
        found["early_data"] = "0-RTT is accepted"
    try:
        check_server_against_tls_configuration(result, TR_02102_2)
    except ServerNotCompliantWithTlsConfiguration as error:
        found |= error.issues
    return found


def testssl_finds(port, anchor, directory):
    """Returns the findings of testssl.sh above "info", by id."""
    out = directory / f"testssl-{port}.json"
    parts = ["--protocols", "--std", "--server-preference", "--server-defaults", "--headers", "--vulnerable", "--pfs"]
    quiet = ["--quiet", "--color", "0", "--warnings", "batch", "--nodns", "none"]
    command = ["testssl", *parts, *quiet, "--add-ca", anchor, "--jsonfile", out, f"https://127.0.0.1:{port}"]
    done = subprocess.run(
        [str(part) for part in command], capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False
    )
    entries = json.loads(out.read_text()) if out.exists() else []
    if not entries or entries[-1]["finding"] == "Scan interrupted":
        raise SystemExit(f"testssl.sh did not come to an end:\n{done.stdout[-2000:]}")
    return {entry["id"]: f"{entry['severity']}: {entry['finding']}" for entry in entries if entry["severity"] in BAD}


def test(federation, programs):
    """Scans all TLS listeners of a site. They share a certificate and a profile, but each could be configured wrongly."""
    site, work = "nord", federation.work / "scanners"
    work.mkdir()
    findings = Findings(KNOWN)
    for nth, name in ((0, "peers"), (1, "admin"), (3, "agents"), (5, "bundle")):
        port, anchor = federation.port(site, nth), federation.root(site)
        for finding, text in sslyze_finds(port, anchor).items():
            findings.add("sslyze", finding, name, text)
        # testssl.sh has no client certificate, which the listener for peers requires.
        for finding, text in (testssl_finds(port, anchor, work) if name != "peers" else {}).items():
            findings.add("testssl.sh", finding, name, text)
        print(f"{name}: scanned")
    findings.judge()
    control(work)


def control(work):
    """Checks that both tools find the faults of a server with TLS 1.2 and a short RSA key."""
    authority = Authority(work / "authority")
    weak = authority.issue("weak", "/CN=weak", "subjectAltName=DNS:localhost", key=("-newkey", "rsa:2048"))
    port, anchor = free_ports(1), authority.directory / "ca.crt"
    with Program(
        work / "weak.log", "openssl", "s_server", "-accept", f"127.0.0.1:{port}", "-cert", weak, "-tls1_2", "-www"
    ).listening(port):
        found = sslyze_finds(port, anchor)
        assert {"tls_versions", "rsa_key_size"} <= found.keys(), found
        found = testssl_finds(port, anchor, work)
        assert "LUCKY13" in found, found
    print("control: both find a server with TLS 1.2 and a short key")
