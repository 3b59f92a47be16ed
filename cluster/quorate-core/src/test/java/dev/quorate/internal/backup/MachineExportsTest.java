package dev.quorate.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MachineExportsTest {
    private Bytes content = Bytes.utf8("0123456789");
    private int open;
    private long nanos;
    private final HeldViews views = new HeldViews(() -> nanos);
    private final MachineExports exports =
            new MachineExports(
                    (StateMachine)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {ShardedStateMachine.class},
                                    (_, _, _) -> openExport()),
                    views,
                    () -> {});

    private StateExport openExport() {
        Bytes frozen = content;
        open++;
        return new StateExport() {
            @Override
            public long keys() {
                return 1;
            }

            @Override
            public Iterator<Bytes> pieces(VShardId vshard, int bytesMax) {
                return List.of(frozen, Bytes.EMPTY, Bytes.utf8("x")).iterator();
            }

            @Override
            public void close() {
                open--;
            }
        };
    }

    private Bytes ask(ExportRequest request) {
        return exports.answer(request, new StateMachine.QueryContext(1, 1, 0, Long.MAX_VALUE));
    }

    private ExportRequest.Page page(long number) {
        return ExportRequest.Page.decode(
                ask(
                        new ExportRequest.Read(
                                1,
                                new VShardId(0),
                                new ExportRequest.Cursor(false, number).encode(),
                                4)));
    }

    @Test
    void piecesOfTheFirstOpeningArriveWholeThroughSmallPages() {
        ask(new ExportRequest.Open(1));
        content = Bytes.utf8("later");
        ask(new ExportRequest.Open(1));

        List<Bytes> pages = LongStream.range(0, 5).mapToObj(number -> page(number).rows()).toList();

        assertThat(PieceRows.pieces(pages.iterator()))
                .toIterable()
                .map(Bytes::toUtf8)
                .containsExactly("0123456789", "x");
        assertThatThrownBy(PieceRows.pieces(pages.subList(0, 2).iterator())::next)
                .isInstanceOf(MalformedBytes.class);
    }

    @Test
    void aRetriedReadDoesNotGetTheNextPage() {
        ask(new ExportRequest.Open(1));

        assertThat(LongStream.of(0, 1, 1).mapToObj(number -> page(number).isKnown()))
                .containsExactly(true, true, false);
    }

    @Test
    void abandonedExportsAreReleased() {
        LongStream.range(0, 10).forEach(number -> ask(new ExportRequest.Open(number)));
        nanos = 1_000_000_000;
        views.expire();
        assertThat(open).isEqualTo(2);

        nanos += ExportRequest.LEASE_NANOS;
        views.expire();
        assertThat(open).isZero();
    }
}
