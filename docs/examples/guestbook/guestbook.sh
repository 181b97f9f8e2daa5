#!/bin/sh
# A CGI script for the httpd of BusyBox. POST adds an entry, and GET lists all entries.
book=/data/entries

answer() {
    printf 'HTTP/1.1 %s\r\nContent-Type: text/plain\r\nX-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n' "$1"
}

touch -a "$book"
if [ "$REQUEST_METHOD" != POST ]; then
    answer "200 OK"
    echo "Hello ${HTTP_X_REAL_IP:-stranger}, this is $(hostname)."
    exec cat "$book"
fi

entry=$(head -c 200 | tr -d '\000-\037')
# Nothing else limits the size of the volume.
if [ "$(stat -c %s "$book")" -lt 1000000 ] && printf '%s\n' "$entry" | dd conv=fsync status=none >>"$book"; then
    answer "201 Created"
    echo "Saved."
else
    answer "507 Insufficient Storage"
fi
