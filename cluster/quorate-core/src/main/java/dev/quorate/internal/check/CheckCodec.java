package dev.quorate.internal.check;

import dev.quorate.check.Aspect;
import dev.quorate.check.CheckRecord;
import dev.quorate.check.Coverage;
import dev.quorate.check.Mismatch;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckMessage.AskCopy;
import dev.quorate.internal.check.CheckMessage.AskResults;
import dev.quorate.internal.check.CheckMessage.AskState;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Question;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Scanned;
import dev.quorate.internal.check.CheckMessage.Spans;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.check.CheckMessage.Unable;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The formats of `docs/formats/check.md`. Decoders throw an [IllegalArgumentException] for
/// malformed bytes.
public final class CheckCodec {
    private static final int FORMAT = 1;
    private static final List<Aspect> ASPECTS = List.of(Aspect.values());
    private static final List<Stage> STAGES = List.of(Stage.values());
    private static final List<Repair.Phase> PHASES = List.of(Repair.Phase.values());

    private CheckCodec() {}

    /// Encodes a message.
    public static Bytes encode(CheckMessage message) {
        BytesWriter out = new BytesWriter();
        write(message, out);
        return out.finish();
    }

    private static void write(CheckMessage message, BytesWriter out) {
        switch (message) {
            case AskResults(long afterIndex) -> out.u8(0).i64(afterIndex);
            case AskState(long index) -> out.u8(1).i64(index);
            case AskCopy(long number) -> out.u8(2).i64(number);
            case Response(Question question, Finding finding) -> {
                write(question, out);
                writeFinding(finding, out);
            }
        }
    }

    private static void writeFinding(Finding finding, BytesWriter out) {
        switch (finding) {
            case Spans(long appliedIndex, List<ResultSpan> spans) -> {
                boolean hasFormats = spans.stream().anyMatch(span -> span.format() != 0);
                out.u8(hasFormats ? 4 : 0).i64(appliedIndex).i32(spans.size());
                for (ResultSpan span : spans) {
                    out.i64(span.firstIndex()).i64(span.lastIndex()).i64(span.lastMicros());
                    writeDigests(span.digests(), out);
                    if (hasFormats) {
                        out.i64(span.format());
                    }
                }
            }
            case Scanned(Digests digests, boolean hasData, long format) -> {
                writeDigests(digests, out.u8(format == 0 ? 1 : 5).u8(hasData ? 1 : 0));
                if (format != 0) {
                    out.i64(format);
                }
            }
            case Unable(String reason) -> out.u8(2).text(reason);
            case Stage stage -> out.u8(3).choice(STAGES, stage);
        }
    }

    private static void writeDigests(Digests digests, BytesWriter out) {
        out.i32(digests.sums().size());
        digests.sums()
                .forEach((subject, sum) ->
                        out.choice(ASPECTS, subject.aspect()).i32(subject.vshard()).i64(sum));
    }

    /// Decodes a message.
    public static CheckMessage message(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        Question question =
                switch (in.below(3)) {
                    case 0 -> new AskResults(in.i64());
                    case 1 -> new AskState(in.i64());
                    default -> new AskCopy(in.i64());
                };
        CheckMessage message = in.hasMore() ? new Response(question, finding(in)) : question;
        in.end();
        return message;
    }

    private static Finding finding(BytesReader in) {
        int kind = in.below(6);
        return switch (kind) {
            case 0, 4 ->
                    new Spans(
                            in.i64(),
                            list(
                                    in,
                                    () ->
                                            new ResultSpan(
                                                    in.i64(),
                                                    in.i64(),
                                                    in.i64(),
                                                    digests(in),
                                                    kind == 4 ? in.i64() : 0)));
            case 1, 5 -> {
                boolean hasData = in.below(2) == 1;
                yield new Scanned(digests(in), hasData, kind == 5 ? in.i64() : 0);
            }
            case 2 -> new Unable(in.text());
            default -> in.choice(STAGES);
        };
    }

    private static Digests digests(BytesReader in) {
        Digests.Sum sum = new Digests.Sum();
        for (int left = in.count(1); left > 0; left--) {
            sum.add(in.choice(ASPECTS), in.i32(), in.i64());
        }
        return sum.digests();
    }

    static Bytes encodeRecord(CheckRecord record) {
        Coverage last = record.last();
        BytesWriter out = new BytesWriter().u8(FORMAT);
        out.i64(last.index()).i64(last.stampMicros()).u8(last.hasData() ? 1 : 0);
        writeNodes(last.compared(), out);
        writeAll(last.skipped(), out, one -> out.i64(one.node().value()).text(one.reason()));
        out.i64(record.clearedMicros())
                .i64(record.differedMicros())
                .i32(record.mismatches().size());
        for (Mismatch mismatch : record.mismatches()) {
            out.choice(ASPECTS, mismatch.aspect());
            writeAll(mismatch.vshards(), out, out::i32);
            writeAll(mismatch.sides(), out, side -> writeNodes(side, out));
        }
        return out.finish();
    }

    static CheckRecord record(Bytes encoded) {
        BytesReader in = reader(encoded);
        Coverage last =
                new Coverage(
                        in.i64(),
                        in.i64(),
                        in.below(2) == 1,
                        nodes(in),
                        list(in, () -> new Coverage.Skipped(new NodeId(in.i64()), in.text())));
        return new CheckRecord(last, in.i64(), in.i64(), list(in, () -> mismatch(in)));
    }

    private static Mismatch mismatch(BytesReader in) {
        return new Mismatch(in.choice(ASPECTS), list(in, in::i32), list(in, () -> nodes(in)));
    }

    static Bytes encodeRepair(Repair repair) {
        return new BytesWriter()
                .u8(FORMAT)
                .i64(repair.id())
                .i64(repair.source().node().value())
                .i64(repair.source().replica().value())
                .choice(PHASES, repair.phase())
                .text(repair.failure())
                .finish();
    }

    static Repair repair(Bytes encoded) {
        BytesReader in = reader(encoded);
        return new Repair(
                in.i64(),
                new Member(new NodeId(in.i64()), new ReplicaId(in.i64())),
                in.choice(PHASES),
                in.text());
    }

    private static BytesReader reader(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        int format = in.u8();
        if (format != FORMAT) {
            throw new MalformedBytes("a record of a check in format " + format);
        }
        return in;
    }

    private static void writeNodes(List<NodeId> nodes, BytesWriter out) {
        writeAll(nodes, out, node -> out.i64(node.value()));
    }

    private static List<NodeId> nodes(BytesReader in) {
        return list(in, () -> new NodeId(in.i64()));
    }

    private static <T> void writeAll(List<T> items, BytesWriter out, Consumer<T> write) {
        out.i32(items.size());
        items.forEach(write);
    }

    private static <T> List<T> list(BytesReader in, Supplier<T> read) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            items.add(read.get());
        }
        return List.copyOf(items);
    }
}
