package dev.quorate.app;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Headless Chromium with an empty profile, controlled over the WebDriver protocol.
final class Browser implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)");
    private static final List<String> FLAGS =
            List.of(
                    "--headless",
                    "--disable-gpu",
                    "--disable-quic",
                    "--no-first-run",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process driver;
    private final String session;

    private Browser(Process driver, String url, Path profile) throws IOException {
        this.driver = driver;
        List<String> flags = new ArrayList<>(FLAGS);
        flags.add("--user-data-dir=" + profile);
        if (System.getProperty("user.name").equals("root")) {
            flags.add("--no-sandbox");
        }
        Map<String, Object> wanted =
                Map.of(
                        "goog:chromeOptions",
                        Map.of("binary", onPath("chromium").toString(), "args", flags),
                        "goog:loggingPrefs",
                        Map.of("browser", "ALL"));
        JsonNode created =
                post(url + "/session", Map.of("capabilities", Map.of("alwaysMatch", wanted)));
        session = url + "/session/" + created.get("sessionId").asString();
    }

    /// Whether Chromium and its driver are on the PATH.
    static boolean isInstalled() {
        return onPath("chromium") != null && onPath("chromedriver") != null;
    }

    private static Path onPath(String program) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }

    /// Starts the browser.
    ///
    /// @param profile an empty directory
    static Browser start(Path profile) throws IOException {
        Process driver =
                new ProcessBuilder(onPath("chromedriver").toString(), "--port=0")
                        .redirectErrorStream(true)
                        .start();
        BufferedReader printed = driver.inputReader();
        for (String line = printed.readLine(); line != null; line = printed.readLine()) {
            Matcher port = PORT.matcher(line);
            if (port.find()) {
                try {
                    return new Browser(driver, "http://127.0.0.1:" + port.group(1), profile);
                } catch (IOException e) {
                    driver.destroy();
                    throw e;
                }
            }
        }
        throw new IOException("the browser's driver ended");
    }

    void open(String url) throws IOException {
        post(session + "/url", Map.of("url", url));
    }

    /// Sets the size of the page and the colour scheme of the system, `light` or `dark`.
    void show(int width, int height, String scheme) throws IOException {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        command("Emulation.setScrollbarsHidden", Map.of("hidden", true));
        Map<String, String> feature = Map.of("name", "prefers-color-scheme", "value", scheme);
        command("Emulation.setEmulatedMedia", Map.of("features", List.of(feature)));
    }

    /// Runs a script in the page.
    ///
    /// @param script a function's body
    JsonNode run(String script) throws IOException {
        return post(session + "/execute/sync", Map.of("script", script, "args", List.of()));
    }

    /// Errors and messages of the page since the last call.
    List<String> log() throws IOException {
        List<String> messages = new ArrayList<>();
        post(session + "/se/log", Map.of("type", "browser"))
                .forEach(entry -> messages.add(entry.get("message").asString()));
        return messages;
    }

    /// Saves an image of the whole page.
    void screenshot(Path file) throws IOException {
        JsonNode image =
                command(
                        "Page.captureScreenshot",
                        Map.of("format", "png", "captureBeyondViewport", true));
        Files.createDirectories(file.getParent());
        Files.write(file, Base64.getDecoder().decode(image.get("data").asString()));
    }

    private JsonNode command(String name, Map<String, Object> parameters) throws IOException {
        return post(session + "/goog/cdp/execute", Map.of("cmd", name, "params", parameters));
    }

    private JsonNode post(String url, Map<String, Object> body) throws IOException {
        return send(
                HttpRequest.newBuilder(URI.create(url))
                        .POST(BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build());
    }

    private JsonNode send(HttpRequest request) throws IOException {
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            JsonNode value = JSON.readTree(answer.body()).get("value");
            if (answer.statusCode() != 200) {
                throw new IOException(request.uri() + ": " + value);
            }
            return value;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            send(HttpRequest.newBuilder(URI.create(session)).DELETE().build());
        } finally {
            driver.destroy();
            http.close();
        }
    }
}
