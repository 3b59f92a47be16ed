package dev.quorate.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.quorate.app.cluster.CommandFailure;
import java.io.Closeable;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/// A TUN device that returns each packet to the kernel after a fixed time, in order. It does what
/// `netem` does, which the kernels of many virtual machines lack. Its two threads run as long as
/// the process.
final class DelayLine {
    private static final String TUN = "/dev/net/tun";
    private static final int READ_WRITE_CLOSE_ON_EXEC = 2 | 0x80000;
    private static final long TUNSETIFF = 0x400454ca;

    /// `IFF_TUN | IFF_NO_PI`: IP packets without a header of the device.
    private static final short FLAGS = 0x1001;

    /// Layout of `struct ifreq`.
    private static final int FLAGS_OFFSET = 16;

    private static final int REQUEST_BYTES = 40;

    /// With more packets on their way, the device's own queue fills, and then drops packets.
    private static final int PACKETS_MAX = 1 << 16;

    private static final MethodHandle OPEN =
            find("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle IOCTL =
            find(
                    "ioctl",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle READ =
            find("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle WRITE =
            find("write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));

    private static volatile boolean isBypassed;

    private final int descriptor;
    private final int mtuBytes;
    private final long delayNanos;
    private final BlockingQueue<Packet> packets = new ArrayBlockingQueue<>(PACKETS_MAX);

    private record Packet(long dueNanos, MemorySegment content) {}

    private DelayLine(int descriptor, int mtuBytes, Duration delay) {
        this.descriptor = descriptor;
        this.mtuBytes = mtuBytes;
        delayNanos = delay.toNanos();
    }

    @SuppressWarnings("restricted") // the JDK cannot create a TUN device
    private static MethodHandle find(
            String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    /// Creates the device in the network namespace of this process.
    static void start(String device, int mtuBytes, Duration delay) {
        DelayLine line = new DelayLine(open(device), mtuBytes, delay);
        Thread.ofPlatform().daemon().name("delay-in").start(line::receive);
        Thread.ofPlatform().daemon().name("delay-out").start(line::send);
    }

    /// Lets packets pass at once until the result is closed. Without that, a warm-up has so few
    /// requests that the JIT compilers still work during the measurement.
    static Closeable bypass() {
        isBypassed = true;
        return () -> isBypassed = false;
    }

    private static int open(String device) {
        int descriptor;
        int status;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(REQUEST_BYTES, Long.BYTES);
            request.setString(0, device);
            request.set(JAVA_SHORT, FLAGS_OFFSET, FLAGS);
            descriptor = (int) OPEN.invokeExact(arena.allocateFrom(TUN), READ_WRITE_CLOSE_ON_EXEC);
            status = descriptor < 0 ? -1 : (int) IOCTL.invokeExact(descriptor, TUNSETIFF, request);
        } catch (Throwable failure) {
            throw new IllegalStateException("a call of the C library has failed", failure);
        }
        if (status < 0) {
            throw new CommandFailure(
                    ("--delay needs %s, which is missing or refuses this user. Run as root, or give"
                                    + " the container that device.")
                            .formatted(TUN));
        }
        return descriptor;
    }

    private void receive() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(mtuBytes);
            while (true) {
                long length = (long) READ.invokeExact(descriptor, buffer, buffer.byteSize());
                if (length > 0) { // otherwise a signal has interrupted the call
                    byte[] content = buffer.asSlice(0, length).toArray(JAVA_BYTE);
                    packets.put(
                            new Packet(
                                    System.nanoTime() + (isBypassed ? 0 : delayNanos),
                                    MemorySegment.ofArray(content)));
                }
            }
        } catch (Throwable failure) {
            throw new IllegalStateException("reading a packet has failed", failure);
        }
    }

    private void send() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(mtuBytes);
            while (true) {
                Packet packet = packets.take();
                while (packet.dueNanos() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(packet.dueNanos() - System.nanoTime());
                }
                buffer.copyFrom(packet.content());
                // a packet that the kernel refuses is lost, as on any network
                var _ = (long) WRITE.invokeExact(descriptor, buffer, packet.content().byteSize());
            }
        } catch (Throwable failure) {
            throw new IllegalStateException("writing a packet has failed", failure);
        }
    }
}
