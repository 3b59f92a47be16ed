# Runs jobs of Sidekiq in two queues, with its default settings. REDIS_URL names the server.
require "sidekiq"
require "sidekiq/api"
require "timeout"

class Note
  include Sidekiq::Worker

  def perform(number)
    raise "this job always fails" if number.negative?

    Sidekiq.redis { |redis| redis.rpush("notes", number) }
  end
end

# Sidekiq does not stop its heartbeat thread, so a late beat would list the worker again.
module LastHeartbeat
  LOCK = Mutex.new

  def heartbeat = LOCK.synchronize { super unless stopping? }

  def clear_heartbeat = LOCK.synchronize { super }
end
Sidekiq.configure_server { Sidekiq::Launcher.prepend(LastHeartbeat) }

def await(what)
  Timeout.timeout(120, nil, "waited in vain for #{what}") { sleep 0.05 until yield }
end

if $PROGRAM_NAME == __FILE__
  worker = spawn("sidekiq", "-r", File.expand_path(__FILE__), "-q", "high", "-q", "low", out: :err)
  begin
    await("a heartbeat") { Sidekiq::ProcessSet.new.size == 1 }
    Note.set(queue: "low").perform_async(-1)
    await("a planned retry") { Sidekiq::Stats.new.retry_size == 1 }

    # jobs while a node is killed
    puts "running"
    $stdout.flush
    sent = (0..).find do |i|
      is_last = IO.select([$stdin], nil, nil, 0.05) && i >= 20
      Note.set(queue: i.even? ? "high" : "low").perform_async(i)
      is_last
    end
    await("each job once") do
      Sidekiq.redis { |redis| redis.lrange("notes", 0, -1) }.map(&:to_i).sort == (0..sent).to_a
    end
  ensure
    Process.kill("TERM", worker)
    Process.wait(worker)
  end
  raise "the worker is still listed" unless Sidekiq::ProcessSet.new.size.zero?

  puts "ok"
end
