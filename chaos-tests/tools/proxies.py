"""Tests the manual's configurations of nginx and HAProxy for the API: reads, writes, watches, and a stopped daemon."""

import concurrent.futures
import contextlib
import http.client
import json
import ssl
import sys
import time

from authority import Authority
from federation import NAMED, TREE, free_ports, wait
from manual import blocks, fill
from scanners import sslyze_finds
from servers import haproxy, nginx

PAGE = "de/proxy.md", "en/proxies.md"
# A watch sends something every 15 s. The manual's timeout of a minute is shortened, so that a watch without messages fails.
TIMEOUT, QUIET = "20s", 25


class Client:
    """An HTTPS client for a local port."""

    def __init__(self, port, anchor, identity=None):
        self.port, self.context = port, ssl.create_default_context(cafile=anchor)
        if identity:
            self.context.load_cert_chain(identity)

    @contextlib.contextmanager
    def answer(self, path, body=None):
        connection = http.client.HTTPSConnection(NAMED, self.port, context=self.context, timeout=40)
        with contextlib.closing(connection):
            kind = {"Content-Type": "application/json"} if body else {}
            connection.request("POST" if body else "GET", path, body, kind)
            yield connection.getresponse()

    def ask(self, path, body=None):
        """Returns the status and the JSON body of an answer."""
        with self.answer(path, body) as answer:
            return answer.status, json.loads(answer.read())


def entries(federation, names):
    """Returns a signed catalogue entry for each name, created with the program from the manual."""
    work = federation.work / "program"
    work.mkdir()
    api = f"https://{NAMED}:{federation.port('nord', 1)}"
    command = [sys.executable, TREE / "chaos-tests/clients/prepare.py", TREE / "deploy/docs/en/programs.md", work]
    command += [*names, "--", api, federation.root("nord"), work / "program.key", "dataport", "none"]
    key = federation.run(*command, code=1).strip()
    federation.cli("nord", "create", "user", "proxied", "--org", "dataport", "--key", key)
    federation.cli("nord", "create", "role", "proxied", "cloud-service-anbieter", "--org", "dataport")
    federation.run(*command)
    return {name: (work / f"{name}.json").read_bytes() for name in names}


def check(name, client, envelope):
    """Checks a read, a write, and a watch that stays open and reports the change at once."""
    status, sites = client.ask("/v1/sites")
    assert (status, len(sites["items"])) == (200, 3), (status, sites)
    with client.answer("/v1/watch?kinds=catalogue&from=now") as watch:
        assert watch.status == 200, watch.status
        time.sleep(QUIET)
        begun = time.monotonic()
        status, outcome = client.ask("/v1/envelopes", envelope)
        assert status == 200, (status, outcome)
        while f'"{name}"' not in (line := watch.readline().decode()):
            assert line, "the watch ended"
        took = time.monotonic() - begun
    assert took < 3, f"the watch reported the change {took:.1f} s later"
    status, entry = client.ask(f"/v1/catalogue/{name}")
    assert (status, entry["metadata"]["name"]) == (200, name), (status, entry)
    return f"{name}: reads and writes; after {QUIET} quiet seconds a watch reported a change within {took:.2f} s"


def start(federation, work, ports, files):
    """Starts the four proxies. Each has one running node and one stopped node."""
    node, none = f"127.0.0.1:{federation.port('nord', 1)}", f"127.0.0.1:{ports['nobody']}"
    servers = {"nord-1.example:7101": node, "nord-2.example:7101": none}
    through, ends = blocks(PAGE, "nginx")
    through_places = {"listen 443": f"listen 127.0.0.1:{ports['nginx-through']}", "timeout 1m": f"timeout {TIMEOUT}"}
    ends_places = {
        "listen 443": f"listen 127.0.0.1:{ports['nginx-ends']}",
        "proxy_connect_timeout": f"proxy_read_timeout {TIMEOUT}; proxy_connect_timeout",
        "/etc/nginx/portal.key": files["portal"],
        "portal.nord.example": NAMED,
        "api.nord.example": NAMED,
    }
    ends_places |= {f"/etc/nginx/{name}.pem": path for name, path in files.items()}
    yield "nginx-through", nginx(work, fill(ends, servers | ends_places), fill(through, servers | through_places))
    through, ends = blocks(PAGE, "haproxy")
    for name, text, needed in (("haproxy-through", through, ["root"]), ("haproxy-ends", ends, files)):
        places = {"bind :443": f"bind 127.0.0.1:{ports[name]}", " 1m": f" {TIMEOUT}", "api.nord.example": NAMED}
        places |= {f"/etc/haproxy/{file}.pem": files[file] for file in needed}
        yield name, haproxy(work, name, fill(text, servers | places))


def test(federation, _programs):
    work = federation.work / "proxies"
    work.mkdir()
    names = "nginx-through", "nginx-ends", "haproxy-through", "haproxy-ends"
    first = free_ports(len(names) + 1)
    ports = dict(zip((*names, "nobody"), range(first, first + len(names) + 1), strict=True))
    authority = Authority(work / "authority")
    portal = authority.issue("portal", "/CN=portal", f"subjectAltName=DNS:{NAMED}", "extendedKeyUsage=serverAuth")
    person = authority.issue("person", "/CN=person", "extendedKeyUsage=clientAuth")
    reader, root, behoerde = work / "reader.pem", federation.root("nord"), authority.directory / "ca.crt"
    federation.cli("nord", "context", "certificate", "--out", reader)
    signed = entries(federation, names)
    clients = {
        name: Client(ports[name], *((root, reader) if "through" in name else (behoerde, person))) for name in names
    }
    with contextlib.ExitStack() as running:
        files = {"root": root, "portal": portal, "behoerde": behoerde, "reader": reader}
        for name, program in start(federation, work, ports, files):
            running.enter_context(program).listening(ports[name])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for said in pool.map(lambda name: check(name, clients[name], signed[name]), names):
                print(said)
        for name in names:
            if "through" in name:
                command_line(federation, name, ports[name])
            else:
                stranger(name, Client(ports[name], behoerde))
                found = sslyze_finds(ports[name], behoerde)
                assert not found, f"{name} does not comply with TR-02102-2, as the manual promises: {found}"
        federation.running["nord"].stop()
        for name in names:
            begun = time.monotonic()
            said = (without_command_line if "through" in name else without_program)(federation, name, ports, clients)
            took = time.monotonic() - begun
            assert took < 15, f"{name}: the error arrived only after {took:.0f} s"
            print(f"{name}: without a daemon, after {took:.1f} s: {said}")
    federation.start("nord")


def home_of(federation, name, port):
    """Returns the environment of a new command-line user, with a context that only has the proxy's address."""
    home = {"XDG_CONFIG_HOME": str(federation.work / name), "XDG_CACHE_HOME": str(federation.work / name)}
    site = "--data-dir", federation.directory / "nord/data", "--key", federation.directory / "keys/admin-dataport"
    federation.run(federation.verbund, "context", "add", name, "--address", f"127.0.0.1:{port}", *site, **home)
    return home


def command_line(federation, name, port):
    home = home_of(federation, name, port)
    sites = federation.cli(name, "get", "sites", "-o", "name", **home).split()
    assert len(sites) == 3, sites

    # The demo has applied its own entry already, so that one would not be written again.
    entry, file = f"typed-{name}", federation.work / f"{name}.yaml"
    file.write_text(fill((TREE / "deploy/demo/entry.yaml").read_text(), {"einfache-ablage": entry}))
    federation.cli(name, "apply", "-f", file, **home)
    federation.cli("sued", "get", "catalogue", entry)
    print(f"{name}: the command line reads and writes")


def stranger(name, client):
    """Checks that the proxy refuses clients without a certificate of the authority. They would read with the proxy's own one."""
    try:
        with client.answer("/v1/sites") as answer:
            status = answer.status
    except (ssl.SSLError, ConnectionError):
        status = None
    assert status in (None, 400), status
    print(f"{name}: refuses callers without a certificate")


def without_command_line(federation, name, ports, _clients):
    home = home_of(federation, f"{name}-alone", ports[name])
    said = federation.cli(f"{name}-alone", "get", "sites", code=1, **home)
    assert f"127.0.0.1:{ports[name]}" in said and "proxy" in said, said
    return said.strip()


def without_program(_federation, name, _ports, clients):
    def problem():
        status, said = clients[name].ask("/v1/sites")
        return said if status == 503 else None

    # HAProxy notices a stopped daemon at its next check.
    said = wait(f"{name}: a problem", problem, 10)
    assert said["status"] == 503 and said["detail"], said
    return said["detail"]
