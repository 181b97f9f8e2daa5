"""Stands for a database: appends a line with the client's address and the port for each connection and datagram.

usage: count_connections.py FILE PORT ...
"""

import select
import socket
import sys

path, *ports = sys.argv[1:]
servers = []
for port in map(int, ports):
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(("", port))
    servers += [socket.create_server(("", port)), datagrams]

while True:
    for server in select.select(servers, [], [])[0]:
        if server.type == socket.SOCK_DGRAM:
            client = server.recvfrom(4096)[1]
        else:
            connection, client = server.accept()
            connection.close()
        with open(path, "a", encoding="utf-8") as log:
            print(client[0], server.getsockname()[1], file=log)
