"""A KMS plugin of version 2, whose encryption only reverses the bytes.

usage: kms.py SOCKET

It speaks as much of gRPC and HTTP/2 as the API server needs. It reads no headers, because the fields of a request tell its method.
"""

import socketserver
import struct
import sys

PREFACE_BYTES = 24
DATA, HEADERS, SETTINGS, PING = 0, 1, 4, 6
END_STREAM = ACK = 1
END_HEADERS = 4
KEY_ID = b"test"


def encode(fields):
    """Encode a message of protobuf. All its fields are shorter than 128 bytes."""
    return b"".join(bytes([number << 3 | 2, len(value)]) + value for number, value in enumerate(fields, start=1))


def decode(message):
    fields = []
    while message:
        end = 2 + message[1]
        fields.append(message[2:end])
        message = message[end:]
    return fields


def answer(request):
    if not request:
        return [b"v2", b"ok", KEY_ID]
    is_decryption = KEY_ID in request
    return [request[0][::-1]] if is_decryption else [request[0][::-1], KEY_ID]


def encode_header(name, value):
    return bytes([0, len(name)]) + name + bytes([len(value)]) + value


class Connection(socketserver.StreamRequestHandler):
    def send(self, kind, flags, stream, payload=b""):
        self.wfile.write(len(payload).to_bytes(3, "big") + struct.pack("!BBI", kind, flags, stream) + payload)

    def respond(self, stream, message):
        headers = encode_header(b":status", b"200") + encode_header(b"content-type", b"application/grpc")
        self.send(HEADERS, END_HEADERS, stream, headers)
        self.send(DATA, 0, stream, struct.pack("!BI", 0, len(message)) + message)
        self.send(HEADERS, END_HEADERS | END_STREAM, stream, encode_header(b"grpc-status", b"0"))

    def handle(self):
        self.rfile.read(PREFACE_BYTES)
        self.send(SETTINGS, 0, 0)
        while head := self.rfile.read(9):
            kind, flags, stream = struct.unpack("!BBI", head[3:])
            payload = self.rfile.read(int.from_bytes(head[:3], "big"))
            if kind in (SETTINGS, PING) and not flags & ACK:
                self.send(kind, ACK, 0, payload if kind == PING else b"")
            elif kind == DATA and payload:
                self.respond(stream, encode(answer(decode(payload[5:]))))


with socketserver.ThreadingUnixStreamServer(sys.argv[1], Connection) as server:
    server.serve_forever()
