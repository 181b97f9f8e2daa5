"""The playbook rotate_ca on simulated hosts whose CA is below the root of a company."""

from __future__ import annotations

import pytest

from tests.bench.played.cluster import Cluster
from tests.company_root import CompanyRoot, openssl

pytestmark = pytest.mark.long


def test_rotation_stops_with_a_request_and_goes_on_with_its_certificate(tmp_path):
    cluster, root = Cluster(tmp_path, masters=1), CompanyRoot(tmp_path)
    cluster.add_workers(1)
    ca = cluster.inventory / "pki/front_proxy"
    ca.mkdir(parents=True)
    openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", ca / "ca.key")
    root.certify(ca)
    cluster.playbook("site").ok()

    for options, written in ((["--check"], []), ([], ["next.csr", "next.key"])):
        run = cluster.playbook("rotate_ca", *options)
        assert (run.code, "have CN=example-root sign" in run.output) == (2, True), run.output[-3000:]
        assert sorted(path.name for path in cluster.inventory.glob("pki/*/next.*")) == written

    certificate = root.sign((ca / "next.csr").read_text())
    (ca / "next.crt").write_text(certificate)
    cluster.playbook("rotate_ca", "--extra-vars=rotate_only=front_proxy").ok()
    assert (ca / "trusted.crt").read_text() == certificate
    openssl("verify", "-CAfile", root.certificate, ca / "ca.crt")
