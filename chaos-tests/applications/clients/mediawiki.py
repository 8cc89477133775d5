"""Uploads files to MediaWiki through its API, and downloads them, over HTTPS. See protocol.py.

An item is a text file. Its row is its entry in the wiki's list of files.
"""

import hashlib
import json
import ssl
from http.cookies import SimpleCookie
from typing import Any

from protocol import Failed, Http, Missing, content, serve

# The test seals this password as the key `password` of the secret `admin`.
USER, PASSWORD = "Admin", "replace-this-password"
PORT = 443
BOUNDARY = "next-field"


def name_of(number: int) -> str:
    return f"Item-{number}.txt"


class MediaWiki:
    def __init__(self, host: str, ca_file: str | None) -> None:
        self.host = host
        self.http = Http(host, PORT, ssl.create_default_context(cafile=ca_file))
        self.cookies = SimpleCookie()
        self.token = ""

    def setup(self, address: str) -> None:
        self.cookies.clear()
        login = {"username": USER, "password": PASSWORD, "loginreturnurl": f"https://{self.host}/"}
        answer = self.call(address, {"action": "clientlogin", "logintoken": self.new_token(address, "login"), **login})
        if answer["clientlogin"]["status"] != "PASS":
            raise Failed(f"cannot log in: {answer}")
        self.token = self.new_token(address, "csrf")

    def write(self, address: str, number: int) -> None:
        if not self.token:
            self.setup(address)

        upload = {"action": "upload", "assert": "user", "filename": name_of(number), "ignorewarnings": "1", "token": self.token}
        answer = self.call(address, {**upload, "watchlist": "nochange", "file": content(number).decode()})
        if answer["upload"]["result"] != "Success":
            raise Failed(f"the upload was not stored: {answer}")

    def read(self, address: str, numbers: list[int]) -> Missing:
        hashes = self.listed_hashes(address)
        return Missing(
            rows=[number for number in numbers if hashes.get(name_of(number)) != hashlib.sha1(content(number)).hexdigest()],
            files=[number for number in numbers if self.download(address, name_of(number)) != content(number)],
        )

    def close(self) -> None:
        self.http.close()

    def listed_hashes(self, address: str) -> dict[str, str]:
        """Returns the SHA-1 of each file, as the database has it."""
        query = {"action": "query", "list": "allimages", "aiprop": "sha1", "ailimit": "max"}
        hashes: dict[str, str] = {}
        while True:
            answer = self.call(address, query)
            hashes.update((file["name"], file["sha1"]) for file in answer["query"]["allimages"])
            if "continue" not in answer:
                return hashes
            query.update(answer["continue"])

    def download(self, address: str, name: str) -> bytes | None:
        """Returns None if the volume lacks the file. The path follows from the name, so this also works without the row."""
        folder = hashlib.md5(name.encode()).hexdigest()
        status, headers, body = self.http.request(address, "GET", f"/images/{folder[0]}/{folder[:2]}/{name}")

        # An ingress controller that does not know the name also answers 404.
        if status == 404 and headers.get("Server", "").startswith("Apache"):
            return None
        if status != 200:
            raise Failed(f"status {status} for {name}")
        return body

    def new_token(self, address: str, kind: str) -> str:
        return str(self.call(address, {"action": "query", "meta": "tokens", "type": kind})["query"]["tokens"][f"{kind}token"])

    def call(self, address: str, fields: dict[str, str]) -> Any:
        """Posts a form to the API. Sends the field `file` as a file."""
        form = ""
        for name, value in {**fields, "format": "json"}.items():
            filename = '; filename="item.txt"' if name == "file" else ""
            form += f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="{name}"{filename}\r\n\r\n{value}\r\n'
        headers = {
            "Content-Type": f"multipart/form-data; boundary={BOUNDARY}",
            "Cookie": "; ".join(f"{name}={cookie.coded_value}" for name, cookie in self.cookies.items()),
        }

        status, received, body = self.http.request(address, "POST", "/api.php", f"{form}--{BOUNDARY}--\r\n".encode(), headers)
        if status != 200:
            raise Failed(f"status {status}: {body[:200]!r}")
        for cookie in received.get_all("Set-Cookie", []):
            self.cookies.load(cookie)

        answer = json.loads(body)
        if error := answer.get("error"):
            if error["code"] in ("assertuserfailed", "badtoken"):
                self.token = ""
            raise Failed(f"{error['code']}: {error.get('info')}")
        return answer


if __name__ == "__main__":
    serve(MediaWiki)
