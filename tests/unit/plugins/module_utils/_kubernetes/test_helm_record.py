"""The types in the manifest of a release, without a YAML parser."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _helm_record


@pytest.mark.parametrize(
    "document",
    [
        "kind: 'Job'\r\napiVersion: batch/v1 # comment\r\n",
        "  apiVersion: batch/v1\n\n  kind: Job\n",
        '{"apiVersion": "batch/v1", "kind": "Job"}',
        "apiVersion: batch/v1\nkind: Job\ntext: |\n  ---\n  apiVersion: batch/v1beta1\n  kind: CronJob\n",
    ],
)
def test_only_the_type_of_the_document_counts(document):
    assert list(_helm_record.list_types(f"---\n# Source: a\n---\n# Source: b\n{document}")) == [("batch/v1", "Job")]
