"""Creates a certificate for reading and one signed catalogue entry for each generated client, with the program from the manual.

prepare.py PAGE OUT CLIENT… -- API ANCHOR KEY ORGANISATION NAME"""
import json
import pathlib
import sys

page, out, *rest = sys.argv[1:]
clients, arguments = rest[: rest.index("--")], rest[rest.index("--") + 1 :]
program = pathlib.Path(page).read_text().split("```python\n")[1].split("```")[0]
sys.argv = ["program", *arguments]
# Only the part before its first change.
names = {"__name__": "__main__"}
exec(program.split("\nchange(0,")[0], names)  # noqa: S102 - running the manual's program is the test
change = names["change"]
change(0, {"openSession": {}})
out = pathlib.Path(out)
(out / "reader.key").write_bytes(names["pem"](names["reader"]))
(out / "reader.pem").write_text(names["chain"])
names["call"] = lambda path, body: body  # returns the envelope instead of sending it
for sequence, client in enumerate(clients, 1):
    entry = {"name": client, "organisation": names["ORGANISATION"], "schemaVersion": 1, "document": {"title": client}}
    (out / f"{client}.json").write_text(json.dumps(change(sequence, {"applyCatalogueEntry": entry})))
