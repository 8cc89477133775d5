"""The demo's federation of three sites on loopback, with the listeners and host names that the tools need."""

import contextlib
import os
import pathlib
import re
import signal
import socket
import subprocess
import time

TREE = pathlib.Path(__file__).resolve().parents[2]
SITES = "mitte", "nord", "sued"
DEMO_PORTS = 31  # ten for each site, and one for the portal
NAMED = "localhost"  # the host name in the certificates, beside 127.0.0.1


def free_ports(count):
    """Returns the first of `count` consecutive free ports, below the range for outgoing connections."""
    for first in range(21000, 32000, count):
        with contextlib.ExitStack() as held:
            try:
                for port in range(first, first + count):
                    held.enter_context(socket.create_server(("127.0.0.1", port)))
            except OSError:
                continue
            return first
    raise SystemExit("no free ports")


def wait(what, until, seconds=60):
    """Returns the first true value of `until`. Fails after `seconds`."""
    end = time.monotonic() + seconds
    while not (got := until()):
        if time.monotonic() > end:
            raise SystemExit(f"{what}: not within {seconds} s")
        time.sleep(0.2)
    return got


class Program:
    """A program that runs until the `with` block ends. Its output goes to a file, which is printed if it ends too early."""

    def __init__(self, log, *command, **options):
        self.log, self.command = pathlib.Path(log), [str(part) for part in command]
        with self.log.open("ab") as out:
            self.process = subprocess.Popen(self.command, stdout=out, stderr=out, stdin=subprocess.DEVNULL, **options)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def stop(self):
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGTERM)
        self.process.wait(30)

    def listening(self, port):
        """Waits until the program listens on `port`."""

        def is_open():
            if self.process.poll() is not None:
                raise SystemExit(f"{self.command[0]} ended:\n{self.log.read_text()[-4000:]}")
            with contextlib.suppress(OSError):
                return socket.create_connection(("127.0.0.1", port), 1).close() is None

        wait(f"{self.command[0]} on port {port}", is_open)
        return self


class Federation:
    def __init__(self, work, verbund):
        self.work, self.verbund, self.first = work, verbund, free_ports(DEMO_PORTS)
        self.directory = work / "demo"
        self.running = {}
        self.environment = os.environ | {
            "XDG_CONFIG_HOME": f"{self.directory}/home/config",
            "XDG_STATE_HOME": f"{self.directory}/home/state",
            "XDG_CACHE_HOME": f"{self.directory}/home/cache",
            "VERBUND_PASSPHRASE_SOURCE": f"file:{self.directory}/passphrase",
            "LANG": "C.UTF-8",
        }
        made = {"VERBUND": verbund, "VERBUND_DEMO_DIR": str(self.directory), "VERBUND_DEMO_PORT": str(self.first)}
        self.run(TREE / "deploy/demo/run", VERBUND_DEMO_EXIT="1", **made)

    def __enter__(self):
        for site in SITES:
            path = self.directory / site / "verbund.yaml"
            text = path.read_text().replace("listen:\n", f'listen:\n  bundle: ["127.0.0.1:{self.port(site, 5)}"]\n')
            api = f'"api={NAMED}:{self.port(site, 1)}"'
            path.write_text(re.sub(r"^(advertise: \[.*)\]$", rf"\1, {api}]", text, flags=re.MULTILINE))
            self.start(site)
        return self

    def __exit__(self, *_):
        for program in self.running.values():
            program.process.send_signal(signal.SIGTERM)
        for program in self.running.values():
            program.stop()

    def port(self, site, of):
        """Returns the port of a listener: 0 peers, 1 admin, 2 metrics, 3 agents, 4 pki, 5 bundle."""
        return self.first + 10 * SITES.index(site) + of

    def start(self, site):
        log, config = self.directory / site / "log", self.directory / site / "verbund.yaml"
        self.running[site] = Program(log, self.verbund, "serve", "--config", config, env=self.environment)
        self.running[site].listening(self.port(site, 5))

    def root(self, site):
        """Returns the file with the site's trust anchor."""
        return self.directory / site / "data/keys/root.pem"

    def run(self, *command, code=0, **environment):
        """Returns the output of a command. Fails if it exits with another code than `code`."""
        environment = self.environment | environment
        done = subprocess.run(
            [str(part) for part in command],
            env=environment,
            capture_output=True,
            text=True,
            stdin=subprocess.DEVNULL,
            check=False,
        )
        if done.returncode != code:
            raise SystemExit(
                f"{' '.join(map(str, command))}: {done.returncode}\n{done.stdout[-3000:]}{done.stderr[-3000:]}"
            )
        return done.stdout + (done.stderr if code else "")

    def cli(self, context, *arguments, **options):
        return self.run(self.verbund, "--context", context, *arguments, **options)
