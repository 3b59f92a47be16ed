package dev.quorate.app.recorded;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The admin interface of a node on loopback, of any release.
record AdminSession(Path directory, int port) {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    String get(String path) throws IOException, InterruptedException {
        return send(request(path));
    }

    /// Posts a JSON object of numbers and strings.
    String post(String path, Map<String, ?> fields) throws IOException, InterruptedException {
        String body =
                fields.entrySet().stream()
                        .map(field ->
                                (field.getValue() instanceof Number ? "\"%s\":%s" : "\"%s\":\"%s\"")
                                        .formatted(field.getKey(), field.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
        return send(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /// The first value with this name in a document.
    String field(String path, String name) throws IOException, InterruptedException {
        String document = get(path);
        Matcher value = Pattern.compile('"' + name + "\" *: *\"?([^\",}\\s]*)").matcher(document);
        if (!value.find()) {
            throw new IOException("no " + name + " in " + document);
        }
        return value.group(1);
    }

    /// The number of vShards that are moving.
    long moves() throws IOException, InterruptedException {
        return Pattern.compile("\"cancelling\"").matcher(get("/v1/groups")).results().count();
    }

    /// Waits for the end of a backup or restore, which must succeed.
    void awaitJob() throws Exception {
        await("the job has ended", () -> !field("/v1/backups", "state").equals("running"));
        if (!field("/v1/backups", "state").equals("done")) {
            throw new IOException(get("/v1/backups"));
        }
    }

    /// Waits for a condition; an [IOException] counts as false.
    static void await(String what, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        IOException failure = null;
        while (System.nanoTime() - startNanos < LIMIT.toNanos()) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException notYet) {
                failure = notYet;
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        throw new IOException("timeout until " + what, failure);
    }

    private HttpRequest.Builder request(String path) throws IOException {
        String token = Files.readString(directory.resolve("admin.token")).strip();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(LIMIT)
                .header("Authorization", "Bearer " + token);
    }

    private static String send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        HttpResponse<String> response =
                HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.uri() + ": " + response.body());
        }
        return response.body();
    }
}
