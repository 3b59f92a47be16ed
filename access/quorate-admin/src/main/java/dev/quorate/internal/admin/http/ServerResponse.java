package dev.quorate.internal.admin.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The reply to a [ServerRequest]. It is transmitted when the handler has returned.
final class ServerResponse {
    private final HttpHeaders headers = new DefaultHttpHeaders();
    private HttpResponseStatus status = HttpResponseStatus.OK;
    private byte[] body = {};
    private boolean isSent;

    ServerResponse status(HttpResponseStatus other) {
        status = other;
        return this;
    }

    HttpResponseStatus status() {
        return status;
    }

    ServerResponse header(String name, String... values) {
        headers.set(name, List.of(values));
        return this;
    }

    HttpHeaders headers() {
        return headers;
    }

    void send(String text) {
        send(text.getBytes(StandardCharsets.UTF_8));
    }

    void send(byte[] content) {
        body = content;
        isSent = true;
    }

    /// Sends an error document.
    void problem(HttpResponseStatus error, String sentence) {
        ChangeHandler.send(this, error, new SecurityDocument.Problem(sentence));
    }

    boolean isSent() {
        return isSent;
    }

    byte[] body() {
        return body;
    }
}
