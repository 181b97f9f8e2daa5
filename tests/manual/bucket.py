"""What docs/backup.md says about the bucket, for the bucket C(backups) of the tests."""

from __future__ import annotations

import json
import re

from tests.manual import pages

PATH = "backups/production"


def _read_page() -> str:
    return (pages.DOCS / "backup.md").read_text(encoding="utf-8").replace("example-backups", "backups")


def _read_document(field: str) -> dict:
    documents = [json.loads(text) for text in re.findall(r"```json\n(.*?)```", _read_page(), re.DOTALL)]
    [document] = [one for one in documents if field in one]
    return document


def read_member_policy() -> dict:
    return _read_document("Statement")


def read_team_policy() -> dict:
    """The rights that the page lists for the key of the control nodes, for their directory only."""
    [line] = [line for line in _read_page().splitlines() if "Create a private bucket" in line]
    resources = ["arn:aws:s3:::backups", f"arn:aws:s3:::{PATH}/*"]
    statement = {"Effect": "Allow", "Action": re.findall(r"s3:\w+", line), "Resource": resources}
    return {"Version": "2012-10-17", "Statement": [statement]}


def read_lifecycle() -> str:
    """The lifecycle rules, as the XML that the API of S3 takes."""
    rules = "".join(_to_xml("Rule", rule) for rule in _read_document("Rules")["Rules"])
    return f"<LifecycleConfiguration>{rules}</LifecycleConfiguration>"


def _to_xml(tag: str, value: object) -> str:
    if isinstance(value, dict):
        return f"<{tag}>{''.join(_to_xml(*item) for item in value.items())}</{tag}>"
    text = json.dumps(value).strip('"')
    return f"<{tag}>{text}</{tag}>"
