"""Client of deploy/examples/dovecot. An item is a mail in the inbox, stored with APPEND and read with FETCH."""

import imaplib
import socket

from protocol import CONNECT_TIMEOUT, Failed, Missing, content, serve

PORT = 30143
USER, PASSWORD = "alice", "replace-this-password"


def mail(number: int) -> bytes:
    header = f"From: bob@example.org\r\nTo: alice@example.org\r\nSubject: item {number}\r\n\r\n"
    return header.encode() + content(number, 512) + b"\r\n"


class Dovecot:
    def __init__(self) -> None:
        self.address = ""
        self.imap: imaplib.IMAP4 | None = None

    def setup(self, address: str) -> None:
        self.close()
        self.session(address).select()
        self.close()

    def write(self, address: str, number: int) -> None:
        status, answer = self.session(address).append("INBOX", "", "", mail(number))
        if status != "OK":
            raise Failed(f"APPEND: {answer}")

    def read(self, address: str, numbers: list[int]) -> Missing:
        self.close()
        imap = self.session(address)
        status, count = imap.select(readonly=True)
        if status != "OK":
            raise Failed(f"EXAMINE: {count}")

        mails = set()
        if count != [b"0"]:
            status, parts = imap.fetch("1:*", "(BODY.PEEK[])")
            if status != "OK":
                raise Failed(f"FETCH: {parts[-1:]}")
            mails = {part[1] for part in parts if isinstance(part, tuple)}

        self.close()
        return Missing(files=[number for number in numbers if mail(number) not in mails])

    def session(self, address: str) -> imaplib.IMAP4:
        """Returns a connection to `address` on which the user has logged in."""
        if self.imap is None or address != self.address:
            self.close()
            self.imap, self.address = imaplib.IMAP4(address, PORT, CONNECT_TIMEOUT), address
            self.imap.socket().settimeout(None)
            self.imap.socket().setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.imap.login(USER, PASSWORD)
        return self.imap

    def close(self) -> None:
        imap, self.imap = self.imap, None
        if imap is not None:
            imap.shutdown()


if __name__ == "__main__":
    serve(lambda _host, _ca: Dovecot())
