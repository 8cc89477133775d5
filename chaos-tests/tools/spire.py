"""Tests a SPIRE server that follows the trust bundles of two sites. One site replaces its root, and is then excluded."""

import base64
import json
import socket
import ssl

from federation import NAMED, Program, free_ports, wait
from manual import blocks, fill

PAGE = "de/vertrauen.md", "en/trust.md"
# A bundle has a refresh hint of 300 s, and SPIRE polls four times as often.
INTERVAL = 75

CONFIG = """
server {{
    bind_address = "127.0.0.1"
    bind_port = "{port}"
    socket_path = "{work}/api"
    trust_domain = "spire.example"
    data_dir = "{work}"
}}
plugins {{
    DataStore "sql" {{ plugin_data {{ database_type = "sqlite3" connection_string = "{work}/datastore" }} }}
    KeyManager "memory" {{ plugin_data {{}} }}
    NodeAttestor "join_token" {{ plugin_data {{}} }}
}}
"""


class Spire:
    """The command line of a running SPIRE server."""

    def __init__(self, federation, program, api):
        self.federation, self.program, self.api = federation, program, api

    def run(self, group, command, *arguments):
        return self.federation.run(self.program, group, command, "-socketPath", self.api, *arguments)

    def anchors(self, domain):
        """Returns the certificates in the server's bundle of a trust domain."""
        said = self.run("bundle", "list", "-format", "spiffe", "-id", f"spiffe://{domain}")
        return [base64.b64decode(key["x5c"][0]) for key in json.loads(said)["keys"] or []]


def accepts(anchors, port):
    """Returns true if a node's certificate is valid for a client that trusts only these anchors."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    for anchor in anchors:
        context.load_verify_locations(cadata=anchor)
    try:
        with (
            socket.create_connection(("127.0.0.1", port)) as plain,
            context.wrap_socket(plain, server_hostname=NAMED),
        ):
            return True
    except ssl.SSLCertVerificationError:
        return False


def replace_root(federation, site):
    """Replaces a site's root with all steps from the manual, until no site trusts the former one."""
    file, config = federation.work / "root.json", ("--config", federation.directory / site / "verbund.yaml", "--yes")
    told = federation.cli(site, "keys", "rotate", "root", "prepare", "--out", file, *config, code=8)
    compared = "--fingerprint", told.splitlines()[-1], "--yes"
    federation.cli("coordinator-1", "federation", "replace-root", file, *compared, code=8)
    proposal = federation.cli("coordinator-2", "get", "proposals", "-o", "name").strip().rpartition("/")[2]
    federation.cli("coordinator-2", "approve", proposal, "--yes")
    for step in "prepare", "activate", "taint", "revoke":
        federation.cli(site, "keys", "rotate", "ca", step, *config)
    federation.cli(site, "keys", "rotate", "root", "drop", *config)


def exclude(federation, site):
    file = federation.work / "exclusion.json"
    reason = "--reason", "keys copied", "--out", file, "--yes"
    federation.cli("coordinator-1", "exclude", "site", site, *reason, code=8)
    federation.cli("coordinator-2", "approve", file, "--yes")
    federation.cli("coordinator-1", "submit", file)


def test(federation, programs):
    work = federation.work / "spire"
    work.mkdir()
    port, config, program = free_ports(1), work / "server.conf", programs / "spire-server"
    config.write_text(CONFIG.format(port=port, work=work))
    nord, mitte = federation.port("nord", 1), federation.port("mitte", 1)
    with Program(work / "log", program, "run", "-config", config).listening(port):
        spire = Spire(federation, program, work / "api")
        wait("SPIRE's own socket", spire.api.exists)
        (follow,) = blocks(PAGE, "sh", "spire-server")
        places = {f"{site}.example:7105": f"{NAMED}:{federation.port(site, 5)}" for site in ("mitte", "nord")}
        places |= {"root.pem": federation.root("mitte"), "spire-server": program}
        places |= {command: f"{command} -socketPath {spire.api}" for command in ("bundle set", "federation create")}
        federation.run("bash", "-e", "-c", fill(follow, places))

        former = wait("the bundle of nord", lambda: spire.anchors("nord.dvc"))
        assert accepts(former, nord), "SPIRE's bundle of nord does not accept a certificate of nord"
        assert not accepts(former, mitte), "the bundle of nord accepts a certificate of mitte"
        print("SPIRE follows nord, and only the bundle of nord accepts a certificate of nord")

        replace_root(federation, "nord")
        spire.run("federation", "refresh", "-id", "nord.dvc")
        anchors = spire.anchors("nord.dvc")
        assert len(anchors) == 1 and anchors != former, anchors
        wait("a certificate below the new root", lambda: accepts(anchors, nord))
        # Nord serves the bundle of mitte, now with a certificate from the new root.
        spire.run("federation", "refresh", "-id", "mitte.dvc")
        print("nord has another root, and SPIRE followed")

        exclude(federation, "nord")
        wait("the end of nord's bundle at SPIRE", lambda: not spire.anchors("nord.dvc"), 2 * INTERVAL)
        assert accepts(spire.anchors("mitte.dvc"), mitte), "SPIRE no longer trusts mitte"
        print("nord is excluded, and SPIRE no longer trusts it; mitte is still trusted")
