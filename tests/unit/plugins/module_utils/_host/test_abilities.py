"""What a kernel lacks, by its release and configuration."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _abilities

NEEDS = _abilities.KernelRequirements({"NFT_QUEUE": "nft_queue"}, "", (5, 13))


@pytest.mark.parametrize(
    ("release", "line", "lack"),
    [
        ("6.1.0-28-amd64", "CONFIG_NFT_QUEUE=m", ""),
        ("5.14.0-503.el9.x86_64", "CONFIG_NFT_QUEUE=y", ""),
        ("5.4.0-200-generic", "CONFIG_NFT_QUEUE=y", "it is older than 5.13"),
        ("6.6.51+rpt-rpi-v8", "# CONFIG_NFT_QUEUE is not set", "it lacks CONFIG_NFT_QUEUE"),
    ],
)
def test_lack(release, line, lack):
    assert _abilities.find_unmet_requirement(NEEDS, release=release, configuration=f"#\n{line}\n") == lack
