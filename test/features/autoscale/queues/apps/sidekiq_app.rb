# A Sidekiq application. README.md has its commands.
require "json"
require "sidekiq"

def log(event, id, at = Time.now.to_f)
  Sidekiq.redis { |redis| redis.call("RPUSH", "log:sidekiq", "#{event} #{id} #{(at * 1000).to_i}") }
end

class Job
  include Sidekiq::Job
  sidekiq_retry_in { |_count, _error, job| job["args"][0]["retry"] }

  def perform(job)
    log("start", job["id"])
    is_first = Sidekiq.redis { |redis| redis.call("SADD", "tried:sidekiq", job["id"]) } == 1
    raise "the first attempt fails" if job["retry"] > 0 && is_first
    sleep job["seconds"]
    log("done", job["id"])
  end
end

if ARGV[0] == "add"
  JSON.parse(ARGV[1]).each do |job|
    log("due", job["id"], Time.now.to_f + job["delay"])
    # Sidekiq's priorities are queues.
    Job.set(queue: job["priority"] > 0 ? "urgent" : "default").perform_in(job["delay"], job)
  end
end
