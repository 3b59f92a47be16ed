package dev.quorate.examples;

import dev.quorate.api.NotYet;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Queues of jobs. A worker leases a job for some seconds; if it does not finish in time, another
/// worker gets the job. A queue is an entity, whose value is the last number that it has given out.
///
/// Commands: `add QUEUE JOB`, `take QUEUE SECONDS` (waits for a job) and `done QUEUE NUMBER LEASE`.
public final class JobQueue {
    /// A job in a queue.
    ///
    /// @param lease identifies the lease of the worker that has it: a late `done` of a worker that
    ///   has lost the job is refused
    /// @param until when that lease ends
    record Job(long number, String work, long lease, Instant until) {}

    record Expiry(Instant at, long job) {}

    record Add(String work) implements Write<Job> {}

    record Take(int seconds) implements Write<Job> {}

    record Done(long number, long lease) implements Write<Job> {}

    record AwaitJob() implements Read<Long> {}

    static final Sorted<Long, String> WAITING = Sorted.of("waiting", Long.class, String.class);
    static final Sorted<Long, Job> LEASED = Sorted.of("leased", Long.class, Job.class);
    static final Sorted<Expiry, Boolean> EXPIRIES =
            Sorted.of("expiries", Expiry.class, Boolean.class);

    static final Entity<Long> QUEUE =
            Entity.of("queue", 0L)
                    .with(WAITING)
                    .with(LEASED)
                    .with(EXPIRIES)
                    .onWrite(Add.class, JobQueue::add)
                    .onWrite(Take.class, JobQueue::take)
                    .onWrite(Done.class, JobQueue::done)
                    .onRead(
                            AwaitJob.class,
                            (queue, _) ->
                                    queue.range(WAITING).first().orElseThrow(NotYet::new).getKey())
                    .onTimer(JobQueue::expire);

    private JobQueue() {}

    private static Job add(EntityHandle<Long> queue, Add add) {
        long number = queue.set(queue.get() + 1);
        queue.put(WAITING, number, add.work());
        return new Job(number, add.work(), 0, queue.time());
    }

    private static Job take(EntityHandle<Long> queue, Take take) {
        Map.Entry<Long, String> next =
                queue.range(WAITING).first().orElseThrow(() -> new Refusal("no job is waiting"));
        Job job =
                new Job(
                        next.getKey(),
                        next.getValue(),
                        queue.set(queue.get() + 1),
                        queue.time().plusSeconds(take.seconds()));
        queue.remove(WAITING, job.number());
        queue.put(LEASED, job.number(), job);
        queue.put(EXPIRIES, new Expiry(job.until(), job.number()), true);
        wakeAtNextExpiry(queue);
        return job;
    }

    private static Job done(EntityHandle<Long> queue, Done done) {
        return release(
                queue,
                queue.get(LEASED, done.number())
                        .filter(job -> job.lease() == done.lease())
                        .orElseThrow(() -> new Refusal("another worker has job " + done.number())));
    }

    /// Ends the leases whose time is over. If there are more, the timer fires again at once.
    private static void expire(EntityHandle<Long> queue) {
        for (Expiry due :
                queue.range(EXPIRIES)
                        .through(new Expiry(queue.time(), Long.MAX_VALUE))
                        .limit(10)
                        .keys()) {
            Job job = release(queue, queue.get(LEASED, due.job()).orElseThrow());
            queue.put(WAITING, job.number(), job.work());
        }
        wakeAtNextExpiry(queue);
    }

    private static Job release(EntityHandle<Long> queue, Job job) {
        queue.remove(LEASED, job.number());
        queue.remove(EXPIRIES, new Expiry(job.until(), job.number()));
        return job;
    }

    private static void wakeAtNextExpiry(EntityHandle<Long> queue) {
        queue.range(EXPIRIES).first().ifPresent(next -> queue.wakeAt(next.getKey().at()));
    }

    /// Runs one node; see [ExampleNode].
    public static void main(String[] args) throws Exception {
        ExampleNode.run(
                args,
                Entities.of(QUEUE),
                node ->
                        words -> {
                            Job job = execute(node.entity(QUEUE, words.get(1)), words);
                            return job.number() + " " + job.lease() + " " + job.work();
                        });
    }

    private static Job execute(EntityRef queue, List<String> words) {
        return switch (words.getFirst()) {
            case "add" -> queue.ask(new Add(words.get(2)));
            case "take" -> {
                queue.withDeadline(Duration.ofMinutes(1)).ask(new AwaitJob());
                yield queue.ask(new Take(Integer.parseInt(words.get(2))));
            }
            default ->
                    queue.ask(new Done(Long.parseLong(words.get(2)), Long.parseLong(words.get(3))));
        };
    }
}
