"""The codec of snapshots, of the write-ahead log and of gRPC. tests/integration/network has real servers."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _grpc, _host

# The number 150 in field 1, a double in field 2, a float in field 3, and two texts in field 4.
MESSAGE = b"\x08\x96\x01" + b"\x11" + b"\xff" * 8 + b"\x1d" + b"\xff" * 4 + b"\x22\x01a\x22\x01b"


def test_fields_are_read_beside_those_of_a_fixed_width():
    assert (_protobuf.read_integer(MESSAGE, 1), _protobuf.read_repeated_field(MESSAGE, 4)) == (150, [b"a", b"b"])
    assert (_protobuf.read_integer(MESSAGE, 9), _protobuf.read_field(MESSAGE, 9)) == (0, b"")


def test_message_that_could_not_be_written_back_is_refused():
    with pytest.raises(_protobuf.ProtobufError):
        list(_protobuf.parse_fields(MESSAGE))


def test_encoding():
    assert _protobuf.encode_message([(1, 150), (64, b"a")]) == b"\x08\x96\x01\x82\x04\x01a"


@pytest.mark.parametrize("length", [1, 2, 8, 15, 18, 19])
def test_answer_that_is_cut_off_is_a_failed_call(length):
    with pytest.raises(_host.HostError, match="damaged"), _grpc.parsing_answers():
        _protobuf.read_field(MESSAGE[:length], 4)
