package dev.quorate.released.v2184bf9;

import dev.quorate.api.GoneBack;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StorageFull;
import dev.quorate.types.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Accounts with balances, kept in one properties file: commands are `NAME AMOUNT`, a query is a
/// name, `""` asks for the sum.
public final class Ledger implements StateMachine {
    private static final String INDEX = "#index";
    private static final String RESULT = "#result ";

    private final Path file;
    private Properties state = new Properties();
    private long durable;
    private boolean forgetful;

    /// Opens or creates the ledger in a file.
    public Ledger(Path file) {
        this.file = file;
        if (Files.exists(file)) {
            try {
                state = parse(Files.readString(file));
            } catch (IOException e) {
                throw new StorageFull(file + " cannot be read", e);
            }
        }
        durable = Long.parseLong(state.getProperty(INDEX, "0"));
    }

    /// Makes the next [#apply] lose what is not durable.
    public void forget() {
        forgetful = true;
    }

    @Override
    public long durableApplied() {
        return durable;
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        if (forgetful) {
            forgetful = false;
            throw new GoneBack("the ledger was told to forget");
        }
        List<Bytes> results = new ArrayList<>();
        for (Command command : commands) {
            Bytes result = command.command().isEmpty() ? Bytes.EMPTY : book(command.command());
            for (Bytes name : command.forget()) {
                state.remove(RESULT + encode(name));
            }
            Bytes name = command.rememberAs();
            if (name != null) {
                state.setProperty(RESULT + encode(name), encode(result));
            }
            state.setProperty(INDEX, Long.toString(command.index()));
            results.add(result);
        }
        return results;
    }

    private Bytes book(Bytes command) {
        String[] words = command.toUtf8().split(" ", 2);
        try {
            long balance =
                    Math.addExact(
                            Long.parseLong(state.getProperty(words[0], "0")),
                            Long.parseLong(words[1]));
            state.setProperty(words[0], Long.toString(balance));
            return Bytes.utf8(Long.toString(balance));
        } catch (ArithmeticException | NumberFormatException | IndexOutOfBoundsException e) {
            return Bytes.utf8("ERR not booked");
        }
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        if (!query.isEmpty()) {
            return Bytes.utf8(state.getProperty(query.toUtf8(), "0"));
        }
        long sum =
                state.stringPropertyNames().stream()
                        .filter(name -> !name.startsWith("#"))
                        .mapToLong(name -> Long.parseLong(state.getProperty(name)))
                        .sum();
        return Bytes.utf8(Long.toString(sum));
    }

    @Override
    public List<Remembered> remembered() {
        return state.stringPropertyNames().stream()
                .filter(name -> name.startsWith(RESULT))
                .map(name ->
                        new Remembered(
                                decode(name.substring(RESULT.length())),
                                decode(state.getProperty(name))))
                .toList();
    }

    @Override
    public Checkpoint checkpoint() {
        byte[] frozen = text().getBytes(StandardCharsets.UTF_8);
        return new Checkpoint() {
            @Override
            public void writeTo(SnapshotWriter out) {
                out.write(frozen, 0, frozen.length);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] piece = new byte[8192];
        for (int read = in.read(piece, 0, piece.length);
                read >= 0;
                read = in.read(piece, 0, piece.length)) {
            all.write(piece, 0, read);
        }
        state = parse(all.toString(StandardCharsets.UTF_8));
        state.setProperty(INDEX, Long.toString(index));
        flush();
    }

    @Override
    public void flush() {
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            Path next = file.resolveSibling(file.getFileName() + ".next");
            Files.writeString(next, text());
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            throw new StorageFull("there is no room for " + file, e);
        } catch (IOException e) {
            throw new GoneBack("the ledger could not be written: " + e);
        }
        durable = Long.parseLong(state.getProperty(INDEX, "0"));
    }

    @Override
    public void destroy() {
        state = new Properties();
        durable = 0;
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new StorageFull(file + " cannot be deleted", e);
        }
    }

    @Override
    public void close() {}

    private String text() {
        StringWriter out = new StringWriter();
        try {
            state.store(out, null);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return out.toString();
    }

    private static Properties parse(String text) {
        Properties parsed = new Properties();
        try {
            parsed.load(new StringReader(text));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return parsed;
    }

    private static String encode(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static Bytes decode(@Nullable String text) {
        return text == null ? Bytes.EMPTY : Bytes.copyOf(Base64.getDecoder().decode(text));
    }
}
