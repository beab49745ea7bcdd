"""A small HTTP server and client for the stack's programs."""
import encodings.idna  # Otherwise the first request reads it from a disk that may hang.
import http.client
import http.server
import socketserver
import threading

PORT = 8010


def serve(pages):
    """Answers GET in the background. `pages` maps a path to a function that returns (status, text)."""

    class Handler(http.server.BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self):
            status, text = pages.get(self.path, lambda: (404, ""))()
            self.send_response(status)
            self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
            self.end_headers()
            self.wfile.write(text.encode())

        def log_message(self, *_):
            pass

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True

    in_background(Server(("", PORT), Handler).serve_forever)


def ask(host, port, path, body=None):
    """Returns (status, text). The status is 503 if the server does not answer."""
    connection = http.client.HTTPConnection(host, port, timeout=2)
    try:
        connection.request("GET" if body is None else "POST", path, body)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    except (OSError, http.client.HTTPException):
        return 503, ""
    finally:
        connection.close()


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread
