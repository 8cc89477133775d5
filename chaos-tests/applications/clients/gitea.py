"""Client of deploy/examples/gitea. An item is an issue (`rows`), its attachment (`objects`), and a pushed commit (`files`).

Each commit has no parent and a branch of its own, so it does not depend on an earlier one that a failover has left behind.
"""

import base64
import json
import os
import secrets
import signal
import subprocess
from collections.abc import Callable
from tempfile import TemporaryDirectory
from typing import Any

from protocol import Failed, Http, Missing, content, serve

PORT = 30300
USER, PASSWORD = "alice", "replace-this-password"
REPOSITORY = f"/api/v1/repos/{USER}/items"


class Gitea:
    def __init__(self, host: str) -> None:
        self.host, self.http = host, Http(host, PORT)
        self.token = ""

    def setup(self, address: str) -> None:
        self.token = ""
        wanted = {"name": secrets.token_hex(8), "scopes": ["all"]}
        self.token = self.call(address, "POST", f"/api/v1/users/{USER}/tokens", wanted)["sha1"]

        if self.send(address, "GET", REPOSITORY)[0] != 200:
            self.call(address, "POST", "/api/v1/user/repos", {"name": "items", "private": True, "auto_init": True})

    def write(self, address: str, number: int) -> None:
        commit = f"commit refs/heads/{name(number)}\ncommitter {USER} <{USER}@example.org> 0 +0000\ndata 5\nitem\n"
        file = f"M 644 inline item.txt\ndata {len(content(number))}\n"
        with self.repository() as local:
            self.git(address, local, "fast-import", "--quiet", given=(commit + file).encode() + content(number))
            # A push takes most of the request's time, because it starts Gitea's program for each of three hooks.
            self.git(address, local, "push", "--quiet", "origin", name(number), meanwhile=lambda: self.open_issue(address, number))

    def open_issue(self, address: str, number: int) -> None:
        issue = self.call(address, "POST", f"{REPOSITORY}/issues", {"title": name(number), "body": content(number, 64).decode()})

        head = f'--part\r\nContent-Disposition: form-data; name="attachment"; filename="{name(number)}.txt"\r\n\r\n'
        form = head.encode() + attachment(number) + b"\r\n--part--\r\n"
        self.call(address, "POST", f"{REPOSITORY}/issues/{issue['number']}/assets", form)

    def read(self, address: str, numbers: list[int]) -> Missing:
        issues, missing = self.issues(address), Missing()
        for number in numbers:
            issue = issues.get(name(number), {"body": "", "assets": []})
            if issue["body"].encode() != content(number, 64) or not issue["assets"]:
                missing.rows.append(number)
            if not any(self.download(address, asset["uuid"]) == attachment(number) for asset in issue["assets"]):
                missing.objects.append(number)

        with self.repository() as local:
            branches = set(self.git(address, local, "ls-remote", "origin").decode().split())
            self.fetch(address, local, [branch for number in numbers if (branch := f"refs/heads/{name(number)}") in branches])
            paths = "".join(f"{name(number)}:item.txt\n" for number in numbers)
            files = set(self.git(address, local, "cat-file", "--batch=%(rest)", given=paths.encode()).split())
        missing.files = [number for number in numbers if content(number) not in files]
        return missing

    def issues(self, address: str) -> dict[str, Any]:
        """Returns all issues by their titles."""
        issues: dict[str, Any] = {}
        page = 1
        while found := self.call(address, "GET", f"{REPOSITORY}/issues?type=issues&limit=50&page={page}"):
            issues = {issue["title"]: issue for issue in found} | issues
            page += 1
        return issues

    def download(self, address: str, uuid: str) -> bytes | None:
        """Fails if Gitea answers 500, which it does both for an object that S3 has lost and while S3 is down."""
        status, answer = self.send(address, "GET", f"/attachments/{uuid}")
        if status not in (200, 404):
            raise Failed(f"cannot download the attachment {uuid}: {status}")
        return answer if status == 200 else None

    def fetch(self, address: str, local: str, branches: list[str]) -> None:
        """Fetches the branches, except those for which the server lacks an object."""
        if not branches:
            return
        try:
            self.git(address, local, "fetch", "--quiet", "--stdin", "origin", given="".join(f"{one}:{one}\n" for one in branches).encode())
        except Failed as error:
            if "repository corruption" not in str(error):
                raise
            if half := len(branches) // 2:
                self.fetch(address, local, branches[:half])
                self.fetch(address, local, branches[half:])

    def repository(self) -> TemporaryDirectory[str]:
        """Returns an empty local repository."""
        directory = TemporaryDirectory(prefix="gitea-client-", ignore_cleanup_errors=True)
        self.git("", directory.name, "init", "--quiet", "--bare", "--template=")
        return directory

    def git(self, address: str, local: str, *arguments: str, given: bytes = b"", meanwhile: Callable[[], None] = lambda: None) -> bytes:
        settings = {
            "remote.origin.url": f"http://{self.host}:{PORT}/{USER}/items.git",
            "http.curloptResolve": f"{self.host}:{PORT}:{address}",
            "http.extraHeader": f"Authorization: {self.authorization()}",
            "core.fsync": "none",
        }
        command = ["git", f"--git-dir={local}", *(word for key, value in settings.items() for word in ("-c", f"{key}={value}")), *arguments]
        environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1", "GIT_TERMINAL_PROMPT": "0"}

        pipe = subprocess.PIPE
        with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, env=environment, start_new_session=True) as git:
            try:
                meanwhile()
                output, errors = git.communicate(given)
            finally:
                # The request has failed. The connection belongs to a child of git.
                if git.returncode is None:
                    os.killpg(git.pid, signal.SIGKILL)

        if git.returncode != 0:
            raise Failed(f"git {arguments[0]}: {errors.decode(errors='replace')}")
        return output

    def call(self, address: str, method: str, path: str, body: bytes | dict[str, Any] | None = None) -> Any:
        status, answer = self.send(address, method, path, body)
        if status not in (200, 201):
            raise Failed(f"{method} {path}: {status} {answer[:200]!r}")
        return json.loads(answer)

    def send(self, address: str, method: str, path: str, body: bytes | dict[str, Any] | None = None) -> tuple[int, bytes]:
        kind = "multipart/form-data; boundary=part" if isinstance(body, bytes) else "application/json"
        headers = {"Authorization": self.authorization(), "Content-Type": kind}
        status, _, answer = self.http.request(address, method, path, json.dumps(body).encode() if isinstance(body, dict) else body, headers)
        return status, answer

    def authorization(self) -> str:
        """Prefers the token, because Gitea hashes a password for each request."""
        return "Basic " + base64.b64encode(f"{USER}:{self.token or PASSWORD}".encode()).decode()

    def close(self) -> None:
        self.http.close()


def name(number: int) -> str:
    return f"item-{number}"


def attachment(number: int) -> bytes:
    """Returns more than 3 KiB, because Garage stores smaller objects with their metadata."""
    return content(number, 8192)


if __name__ == "__main__":
    serve(lambda host, _ca: Gitea(host))
