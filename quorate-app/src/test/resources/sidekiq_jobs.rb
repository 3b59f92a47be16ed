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

def await(what)
  Timeout.timeout(120, nil, "waited in vain for #{what}") { sleep 0.05 until yield }
end

if $PROGRAM_NAME == __FILE__
  worker = spawn("sidekiq", "-r", File.expand_path(__FILE__), "-q", "high", "-q", "low", out: :err)
  begin
    await("a heartbeat") { Sidekiq::ProcessSet.new.size == 1 }
    20.times { |i| Note.set(queue: i.even? ? "high" : "low").perform_async(i) }
    Note.set(queue: "low").perform_async(-1)
    await("each job once") do
      Sidekiq.redis { |redis| redis.lrange("notes", 0, -1) }.map(&:to_i).sort == (0...20).to_a
    end
    await("a planned retry") { Sidekiq::Stats.new.retry_size == 1 }
  ensure
    Process.kill("TERM", worker)
    Process.wait(worker)
  end
  raise "the worker is still listed" unless Sidekiq::ProcessSet.new.size.zero?

  puts "ok"
end
