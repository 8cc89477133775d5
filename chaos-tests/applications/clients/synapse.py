"""Client of deploy/examples/synapse. An item is an uploaded file (`files`), and a message that names it (`rows`).

Only the message leads to the file, so an item without its message lacks both.
"""

import hmac
import json
from typing import Any
from urllib.parse import quote

from protocol import Failed, Http, Missing, content, serve

PORT = 30008
USER, PASSWORD = "alice", "password-of-alice"
REGISTRATION_SECRET = b"replace-this-registration-secret"
API = "/_matrix/client/v3"


class Synapse:
    def __init__(self, host: str) -> None:
        self.http = Http(host, PORT)
        self.token = ""
        self.room = ""

    def setup(self, address: str) -> None:
        if not self.token or self.send(address, "GET", f"{API}/account/whoami")[0] == 401:
            self.token = ""
            self.token = self.log_in(address)

        rooms = self.call(address, "GET", f"{API}/joined_rooms")["joined_rooms"]
        self.room = quote(rooms[0] if rooms else self.call(address, "POST", f"{API}/createRoom", {"name": "items"})["room_id"])

    def log_in(self, address: str) -> str:
        """Registers the user unless it exists, and returns an access token."""
        path = "/_synapse/admin/v1/register"
        nonce = self.call(address, "GET", path)["nonce"]
        mac = hmac.new(REGISTRATION_SECRET, f"{nonce}\0{USER}\0{PASSWORD}\0notadmin".encode(), "sha1").hexdigest()
        status, answer = self.send(address, "POST", path, {"nonce": nonce, "username": USER, "password": PASSWORD, "mac": mac})
        if status == 200:
            return str(json.loads(answer)["access_token"])
        if b"M_USER_IN_USE" not in answer:
            raise Failed(f"cannot register {USER}: {status} {answer[:200]!r}")

        login = {"type": "m.login.password", "identifier": {"type": "m.id.user", "user": USER}, "password": PASSWORD}
        return str(self.call(address, "POST", f"{API}/login", login)["access_token"])

    def write(self, address: str, number: int) -> None:
        if not self.room:
            self.setup(address)

        url = self.call(address, "POST", f"/_matrix/media/v3/upload?filename={name(number)}", content(number))["content_uri"]
        message = {"msgtype": "m.file", "body": name(number), "url": url}
        self.call(address, "PUT", f"{API}/rooms/{self.room}/send/m.room.message/{number}", message)

    def read(self, address: str, numbers: list[int]) -> Missing:
        if not self.room:
            self.setup(address)

        urls, missing = self.urls(address), Missing()
        for number in numbers:
            url = urls.get(name(number))
            if url is None:
                missing.rows.append(number)
            if url is None or self.download(address, url) != content(number):
                missing.files.append(number)
        return missing

    def urls(self, address: str) -> dict[str, str]:
        """Returns the URL of each file that a message names."""
        urls: dict[str, str] = {}
        start = ""
        while True:
            page = self.call(address, "GET", f"{API}/rooms/{self.room}/messages?dir=f&limit=1000{start}")
            urls |= {event["content"]["body"]: event["content"]["url"] for event in page["chunk"] if event["type"] == "m.room.message"}
            if "end" not in page:
                return urls
            start = f"&from={quote(page['end'])}"

    def download(self, address: str, url: str) -> bytes | None:
        status, answer = self.send(address, "GET", f"/_matrix/client/v1/media/download/{url.removeprefix('mxc://')}")
        if status not in (200, 404):
            raise Failed(f"cannot download {url}: {status} {answer[:200]!r}")
        return answer if status == 200 else None

    def call(self, address: str, method: str, path: str, body: bytes | dict[str, Any] | None = None) -> Any:
        status, answer = self.send(address, method, path, body)
        if status != 200:
            raise Failed(f"{method} {path}: {status} {answer[:200]!r}")
        return json.loads(answer)

    def send(self, address: str, method: str, path: str, body: bytes | dict[str, Any] | None = None) -> tuple[int, bytes]:
        headers = {"Content-Type": "text/plain" if isinstance(body, bytes) else "application/json"}
        if self.token:
            headers["Authorization"] = f"Bearer {self.token}"

        status, _, answer = self.http.request(address, method, path, json.dumps(body).encode() if isinstance(body, dict) else body, headers)
        return status, answer

    def close(self) -> None:
        self.http.close()


def name(number: int) -> str:
    return f"item-{number}.txt"


if __name__ == "__main__":
    serve(lambda host, _ca: Synapse(host))
