"""Serves the files of the current directory with tls.crt and tls.key, and appends the body of each POST to posted.log.

usage: web_server.py PORT
"""

import http.server
import ssl
import sys


class Handler(http.server.SimpleHTTPRequestHandler):
    def do_POST(self):
        with open("posted.log", "ab") as log:
            log.write(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200)
        self.end_headers()


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("tls.crt", "tls.key")
with http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler) as server:
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.serve_forever()
